# Describes every route and document of the gateway's REST API. The gateway serves this file at /Api/openapi.yaml, and the tests validate real responses against it.
# SPDX-License-Identifier: Apache-2.0
openapi: 3.1.0
info:
  title: Countersign
  version: "1"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: |
    Countersign implements the SignPath REST API v1 and extends it. Paths below `/Api` are case-insensitive, and a trailing slash is optional.

    Every error response is a problem document (RFC 9457). Its content type is `application/problem+json` if the client accepts that, and
    `application/json` otherwise. The API returns the same 403 for an entity that does not exist and for one that the caller may not see. A `503`
    always has a `Retry-After` header. It does not guarantee that the call took effect, so send the same call again.
servers:
  - {url: /}
security:
  - token: []
  - session: []
tags:
  - {name: Requests}
  - {name: Decisions, description: "Approve or deny a signing request with the link and codes from an approval e-mail. No sign-in is required."}
  - {name: Accounts, description: "Sign in and manage your own account."}
  - {name: GitHub, description: "The endpoints that SignPath's GitHub action calls when its connector-url ends in /Api/GitHub."}
  - {name: Administration}
  - {name: Organizations, description: "Create organizations, and list your own."}
  - {name: Service}

paths:
  /Api/healthz:
    get:
      tags: [Service]
      operationId: health
      summary: "Check that the gateway responds"
      security: []
      responses:
        "200": {description: "The gateway is running. Its private health port reports details.", content: {text/plain: {schema: {type: string, const: "ok\n"}}}}

  /Api/openapi.yaml:
    get:
      tags: [Service]
      operationId: description
      summary: "Get this OpenAPI document"
      security: []
      responses:
        "200": {description: "The OpenAPI 3.1 document.", content: {application/yaml: {schema: {type: string}}}}

  /Api/v1/Decisions/Preview:
    post:
      tags: [Decisions]
      operationId: previewDecision
      summary: "Preview the signing request of an approval link, without changing it"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              properties:
                token: {type: string, description: "The part of the link after the `#`."}
                group: {$ref: "#/components/schemas/FileGroup"}
                change: {$ref: "#/components/schemas/FileChange"}
                q: {type: string, description: "Returns only files whose path contains this text (case-insensitive)."}
                page: {type: integer, minimum: 1, description: "The page number, with 50 files per page. If `group`, `change`, `q` or `page` is set, `items` contains the matching files."}
      responses:
        "200": {description: "The signing request as the approver sees it.", content: {application/json: {schema: {$ref: "#/components/schemas/Preview"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Decisions:
    post:
      tags: [Decisions]
      operationId: decide
      summary: "Approve or deny a signing request with a code from the approval e-mail"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token, code]
              properties:
                token: {type: string, description: "The part of the link after the `#`."}
                code: {type: string, description: "The approval code or the denial code from the e-mail. The code determines the decision. Common variations in how it is typed are accepted."}
                comment: {type: string, maxLength: 2000}
                passkey: {$ref: "#/components/schemas/PasskeyResponse", description: "Required to approve if the policy's assurance is `passkey`. The 403 response `decision.passkey_required` carries its prompt."}
                dryRun: {type: boolean, description: "If true, only reports whether the code approves or denies. An incorrect code still counts as an attempt."}
      responses:
        "200":
          description: "The result of the decision. With `dryRun`, the meaning of the code."
          content:
            application/json:
              schema: {oneOf: [{$ref: "#/components/schemas/Decided"}, {$ref: "#/components/schemas/CodeMeaning"}]}
        "202": {description: "The decision is recorded, but its result is not available yet.", content: {application/json: {schema: {$ref: "#/components/schemas/Recorded"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Sessions:
    post:
      tags: [Accounts]
      operationId: signIn
      summary: "Sign in with an e-mail address and password"
      description: "The response sets the session cookie. After ten failed attempts for an e-mail address from one client, or more from several clients, further attempts are blocked for 15 minutes (429). While the session store is unavailable, the response is 503 `session.store`. API tokens and e-mail codes continue to work."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address, password]
              properties:
                address: {type: string, maxLength: 254, description: "The user's e-mail address."}
                password: {type: string, maxLength: 4096}
                code: {type: string, maxLength: 64, description: "A code from the authenticator app, or a recovery code. If a code is required but missing, the response is 401 `session.code_missing`."}
                passkey: {$ref: "#/components/schemas/PasskeyResponse", description: "The second factor, in place of `code`. The 401 responses `session.code_missing` and `session.passkey_missing` carry its prompt."}
                organizationId: {$ref: "#/components/schemas/Id"}
              additionalProperties: false
      responses:
        "200": {description: "The user is signed in.", content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    get:
      tags: [Accounts]
      operationId: listSessions
      summary: "List your sessions"
      responses:
        "200": {description: "All of the caller's sessions.", content: {application/json: {schema: {$ref: "#/components/schemas/SessionList"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Accounts]
      operationId: signOutEverywhere
      summary: "Revoke all of your sessions"
      responses:
        "200": {description: "The sessions are revoked.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Sessions/{sessionId}:
    parameters:
      - {name: sessionId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    delete:
      tags: [Accounts]
      operationId: signOut
      summary: "Revoke one of your sessions"
      responses:
        "200": {description: "The session is revoked.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me:
    get:
      tags: [Accounts]
      operationId: me
      summary: "Get the user of the current API token or session"
      responses:
        "200": {description: "The current user.", content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Accounts]
      operationId: rename
      summary: "Change your name"
      description: "It must be unique, and `config apply` overwrites it if the file has a different name."
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string, maxLength: 200}
              additionalProperties: false
      responses: &meResponses
        "200": {description: "The current user.", content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/Settings:
    put:
      tags: [Accounts]
      operationId: changeSettings
      summary: "Replace your settings"
      description: "Omitted settings return to their defaults."
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Settings"}}
      responses: *meResponses

  /Api/v1/Me/Password:
    put:
      tags: [Accounts]
      operationId: changePassword
      summary: "Change your password and revoke your other sessions"
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [newPassword]
              properties:
                passkey: {$ref: "#/components/schemas/PasskeyResponse", description: "An assertion for `Me/Challenge`, in place of `password`."}
                password: {type: string, maxLength: 4096}
                newPassword: {type: string, maxLength: 4096, description: "At least 12 characters."}
              additionalProperties: false
      responses:
        "200": {description: "The password is changed.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/SecondFactor:
    post:
      tags: [Accounts]
      operationId: beginSecondFactor
      summary: "Start setting up two-factor authentication"
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200": {description: "The secret for the authenticator app. It stays the same, and has no effect, until it is confirmed with a code.", content: {application/json: {schema: {$ref: "#/components/schemas/AuthenticatorSecret"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Accounts]
      operationId: confirmSecondFactor
      summary: "Enable two-factor authentication with the first code from the authenticator app"
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code]
              properties:
                code: {type: string, maxLength: 64}
              additionalProperties: false
      responses:
        "200": {description: "Sign-in now requires a code. The recovery codes are shown only once. A new session replaces the current one.", content: {application/json: {schema: {$ref: "#/components/schemas/AuthenticatorAdded"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/SecondFactor/Remove:
    post:
      tags: [Accounts]
      operationId: removeSecondFactor
      summary: "Remove the authenticator app, with one of its codes, a recovery code or a passkey"
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                passkey: {$ref: "#/components/schemas/PasskeyResponse", description: "An assertion for `Me/Challenge`, in place of `code`."}
                code: {type: string, maxLength: 64}
              additionalProperties: false
      responses:
        "200": {description: "The authenticator app is removed.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/Passkeys:
    get:
      tags: [Accounts]
      operationId: listPasskeys
      summary: "List your passkeys"
      security: [{session: []}]
      responses:
        "200": {description: "The caller's passkeys.", content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyList"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Accounts]
      operationId: registerPasskey
      summary: "Register a passkey"
      description: "The response replaces the session cookie and the CSRF token. The sign-in must be more recent than `sessions.confirm_time`; otherwise the response is 403 `session.confirm`."
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, passkey]
              properties:
                name: {type: string, maxLength: 100}
                passkey: {$ref: "#/components/schemas/PasskeyResponse"}
              additionalProperties: false
      responses:
        "201": {description: "The passkey is registered.", content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyAdded"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/Passkeys/Challenge:
    post:
      tags: [Accounts]
      operationId: beginPasskey
      summary: "Get the challenge for registering a passkey"
      description: "Pass the user's id as the WebAuthn user handle, and `credentialIds` as `excludeCredentials`. The sign-in must be more recent than `sessions.confirm_time`; otherwise the response is 403 `session.confirm`."
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200": {description: "A challenge that works once, within five minutes.", content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyPrompt"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/Passkeys/{passkeyId}:
    parameters:
      - {name: passkeyId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    delete:
      tags: [Accounts]
      operationId: deletePasskey
      summary: "Delete one of your passkeys"
      description: "The sign-in must be more recent than `sessions.confirm_time`; otherwise the response is 403 `session.confirm`."
      security: [{session: []}]
      responses:
        "200": {description: "The passkey is deleted.", content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/Challenge:
    post:
      tags: [Accounts]
      operationId: beginConfirmation
      summary: "Get a challenge to confirm your identity with a passkey"
      description: "The assertion replaces the current password or the code in `Me/Password` and `Me/SecondFactor/Remove`."
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200": {description: "A challenge that works once, within five minutes.", content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyPrompt"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Sessions/Challenge:
    post:
      tags: [Accounts]
      operationId: beginPasskeySignIn
      summary: "Get a challenge to sign in with a passkey"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200": {description: "A challenge that works once, within five minutes.", content: {application/json: {schema: {$ref: "#/components/schemas/PasskeyPrompt"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Sessions/Passkey:
    post:
      tags: [Accounts]
      operationId: signInWithPasskey
      summary: "Sign in with a passkey"
      description: "The response sets the session cookie. The assertion must include `userHandle`."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [passkey]
              properties:
                passkey: {$ref: "#/components/schemas/PasskeyResponse"}
              additionalProperties: false
      responses:
        "200": {description: "The user is signed in.", content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Accounts/Link:
    post:
      tags: [Accounts]
      operationId: followLink
      summary: "Get the account of an invitation or password reset link, or set its password"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              properties:
                token: {type: string, maxLength: 2048, description: "The part of the link after the `#`."}
                password: {type: string, maxLength: 4096, description: "At least 12 characters."}
              additionalProperties: false
      responses:
        "200": {description: "The account that the link belongs to. If a password was sent, it is now set and the link is no longer valid.", content: {application/json: {schema: {$ref: "#/components/schemas/AccountLink"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Accounts/Reset:
    post:
      tags: [Accounts]
      operationId: forgotPassword
      summary: "E-mail a password reset link if an account has this address"
      description: "Two-factor authentication is not reset."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties:
                address: {type: string, maxLength: 254}
              additionalProperties: false
      responses:
        "202": {description: "The response is the same whether or not the account exists.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Signup:
    get:
      tags: [Organizations]
      operationId: signupOptions
      summary: "Get the ways in which a visitor can create an organization"
      security: []
      responses:
        "200": {description: "The options of this installation.", content: {application/json: {schema: {$ref: "#/components/schemas/SignupOptions"}}}}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Organizations]
      operationId: signUp
      summary: "Create an organization and your account with a first-run link or a registration link"
      description: "The user of a first-run link also becomes an instance administrator. Sign in afterward."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token, organizationName, organizationSlug, name, slug, password]
              properties:
                token: {type: string, maxLength: 200}
                organizationName: {type: string, maxLength: 200}
                organizationSlug: {type: string, maxLength: 100}
                name: {type: string, maxLength: 200, description: "The name of the first administrator."}
                slug: {type: string, maxLength: 100, description: "The slug of the first administrator."}
                email: {type: string, maxLength: 254, description: "Required with a first-run link. A registration link determines the address."}
                password: {type: string, maxLength: 4096}
              additionalProperties: false
      responses:
        "201": {description: "The organization was created.", content: {application/json: {schema: {$ref: "#/components/schemas/NewOrganization"}}}}
        "202": {description: "The organization is saved, and appears once Kafka is available.", content: {application/json: {schema: {$ref: "#/components/schemas/NewOrganization"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Signup/Link:
    post:
      tags: [Organizations]
      operationId: describeSignupLink
      summary: "Check a first-run link or a registration link without using it"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              properties:
                token: {type: string, maxLength: 200}
              additionalProperties: false
      responses:
        "200": {description: "The link is valid.", content: {application/json: {schema: {$ref: "#/components/schemas/SignupLink"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Signup/Register:
    post:
      tags: [Organizations]
      operationId: register
      summary: "E-mail a link that creates an organization"
      description: "Requires the gateway option registration.enabled."
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [address]
              properties:
                address: {type: string, maxLength: 254}
              additionalProperties: false
      responses:
        "202": {description: "The e-mail is queued.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Organizations:
    get:
      tags: [Organizations]
      operationId: listOrganizations
      summary: "List all organizations of the installation"
      description: "Requires the session of an instance administrator."
      responses:
        "200": {description: "The organizations, oldest first.", content: {application/json: {schema: {$ref: "#/components/schemas/OrganizationList"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Organizations]
      operationId: createOrganization
      summary: "Create an organization and invite its first administrator"
      description: "Requires the session of an instance administrator."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [organizationName, organizationSlug, name, slug, email]
              properties:
                organizationName: {type: string, maxLength: 200}
                organizationSlug: {type: string, maxLength: 100}
                name: {type: string, maxLength: 200, description: "The name of the first administrator."}
                slug: {type: string, maxLength: 100, description: "The slug of the first administrator."}
                email: {type: string, maxLength: 254}
              additionalProperties: false
      responses:
        "201": {description: "The organization was created.", content: {application/json: {schema: {$ref: "#/components/schemas/NewOrganization"}}}}
        "202": {description: "The organization is saved, and appears once Kafka is available.", content: {application/json: {schema: {$ref: "#/components/schemas/NewOrganization"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Organizations/{entityId}/Invite:
    parameters:
      - {$ref: "#/components/parameters/entityId"}
    post:
      tags: [Organizations]
      operationId: inviteFirstAdministrator
      summary: "Resend the invitation of an organization's first administrator"
      description: "Requires the session of an instance administrator."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "202": {description: "The e-mail is queued.", content: {application/json: {schema: {$ref: "#/components/schemas/FirstInvitation"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Me/Organizations:
    get:
      tags: [Organizations]
      operationId: myOrganizations
      summary: "List the organizations in which your e-mail address has an account"
      description: "Requires a session. Other organizations are listed only after you have used a link that was e-mailed to your current address."
      responses:
        "200": {description: "The current organization comes first.", content: {application/json: {schema: {$ref: "#/components/schemas/Memberships"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Providers:
    get:
      tags: [Accounts]
      operationId: listProviders
      summary: "List the identity providers for single sign-on"
      security: []
      responses:
        "200":
          description: "The identity providers. The list is empty if none is configured."
          content:
            application/json:
              schema:
                type: object
                required: [providers]
                properties:
                  providers:
                    type: array
                    items:
                      type: object
                      required: [provider, name]
                      properties:
                        provider: {type: string}
                        name: {type: string}
                      additionalProperties: false
                additionalProperties: false

  /Api/v1/Providers/{provider}/SignIn:
    parameters:
      - {name: provider, in: path, required: true, schema: {type: string}}
    post:
      tags: [Accounts]
      operationId: beginWithProvider
      summary: "Start signing in with an identity provider"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                then: {type: string, maxLength: 600, description: "The page to open after sign-in, such as /profile. With `challenge`, use http://127.0.0.1:PORT/, which receives a code."}
                link: {type: string, maxLength: 2048, description: "The secret from an invitation link. The identity is then linked to the invited account."}
                challenge: {type: string, maxLength: 64, description: "For command-line clients: the base64url-encoded SHA-256 of a verifier."}
              additionalProperties: false
      responses:
        "200":
          description: "The URL that the browser must open next. The browser must keep the cookie from this response."
          content:
            application/json:
              schema:
                type: object
                required: [location]
                properties:
                  location: {type: string, format: uri}
                additionalProperties: false
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Providers/{provider}/Callback:
    parameters:
      - {name: provider, in: path, required: true, schema: {type: string}}
      - {name: code, in: query, schema: {type: string}}
      - {name: state, in: query, schema: {type: string}}
      - {name: error, in: query, schema: {type: string}}
    get:
      tags: [Accounts]
      operationId: returnFromProvider
      summary: "Finish signing in with an identity provider (the redirect URI)"
      security: []
      responses:
        "302": {description: "The user is signed in and is redirected to the requested page."}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/Sessions/Redeem:
    post:
      tags: [Accounts]
      operationId: redeemCode
      summary: "Exchange the code from a browser sign-in for a command-line session"
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code, verifier]
              properties:
                code: {type: string, maxLength: 2048}
                verifier: {type: string, maxLength: 128}
              additionalProperties: false
      responses:
        "200": {description: "The user is signed in.", content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Projects:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: listProjects
      summary: "List the projects that the caller may see"
      responses:
        "200": {description: "The projects.", content: {application/json: {schema: {$ref: "#/components/schemas/ProjectList"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addProject
      summary: "Create a project"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ProjectWords"}}}}
      responses:
        "201": {description: "The project is created.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Project"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningPolicies:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: listSigningPolicies
      summary: "List the signing policies that the caller may see, with their requirements"
      parameters:
        - {name: projectSlug, in: query, schema: {type: string}}
      responses:
        "200": {description: "The signing policies.", content: {application/json: {schema: {$ref: "#/components/schemas/PolicyList"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addSigningPolicy
      summary: "Create a signing policy"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicyWords"}}}}
      responses:
        "201": {description: "The signing policy is created.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicy"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Users:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listUsers
      summary: "List the organization's users"
      responses:
        "200": {description: "The users.", content: {application/json: {schema: {$ref: "#/components/schemas/UserList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addUser
      summary: "Create a user and send an invitation by e-mail"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [slug, name]
              properties:
                slug: {type: string, maxLength: 100}
                name: {type: string, maxLength: 200}
                email: {type: string, maxLength: 254, description: "Required, except for CI users."}
                isCi: {type: boolean, default: false}
                responsible: {type: string, maxLength: 100, description: "For a CI user, the slug of its owner: the person who is responsible for it."}
                roles: {$ref: "#/components/schemas/Roles"}
                invite: {type: boolean, description: "Set to false to create a person's account without sending an invitation."}
              additionalProperties: false
      responses:
        "201": {description: "The user is created.", content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}}
        "202": {description: "The change is accepted and takes effect when Kafka is available again. Send the invitation after that.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Users/{userId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: userId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    get:
      tags: [Administration]
      operationId: getUser
      summary: "Get a user"
      responses:
        "200": {description: "The user.", content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeUser
      summary: "Update the given fields of a user"
      description: "A new e-mail address for an approver creates new revisions of their signing policies, which need signatures if the key is protected."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                name: {type: string, maxLength: 200}
                roles: {$ref: "#/components/schemas/Roles"}
                disabled: {type: boolean, description: "If true, the user's sessions and API tokens stop working."}
                email: {type: string, maxLength: 254}
                responsible: {type: string, maxLength: 100, description: "For a CI user, the slug of its owner: the person who is responsible for it."}
                forgotten: {type: boolean, description: "If true, permanently erases the user's personal data: the name, the e-mail address and all text that the user wrote."}
              additionalProperties: false
      responses:
        "200": {description: "The updated user.", content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}}
        "202": {description: "The change is accepted and takes effect when Kafka is available again.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Users/{userId}/Invite:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: userId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    post:
      tags: [Administration]
      operationId: inviteUser
      summary: "E-mail a single-use link to choose a password"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                resetSecondFactor: {type: boolean, default: false, description: "Also resets two-factor authentication. Use it when the user has lost both the authenticator app and the recovery codes."}
              additionalProperties: false
      responses:
        "202": {description: "The invitation is queued for sending.", content: {application/json: {schema: {$ref: "#/components/schemas/Invited"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: withdrawInvitation
      summary: "Revoke an invitation"
      responses:
        "200": {description: "The invitation link is no longer valid. A password that the user has already chosen stays valid.", content: {application/json: {schema: {type: object, additionalProperties: false}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Tokens:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Accounts]
      operationId: listTokens
      summary: "List your API tokens, or all API tokens if you may manage users"
      responses:
        "200": {description: "The API tokens, without their secrets.", content: {application/json: {schema: {$ref: "#/components/schemas/TokenList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Accounts]
      operationId: createToken
      summary: "Create an API token"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string, maxLength: 100}
                userId: {$ref: "#/components/schemas/Id", description: "The user that the API token belongs to. Defaults to the caller."}
                expiresAt: {$ref: "#/components/schemas/Time"}
                policies: {type: array, maxItems: 256, items: {type: string}, description: "Restricts the API token to these signing policies, such as hello/release-signing. A restricted token cannot change the configuration."}
                networks: {type: array, maxItems: 256, items: {type: string}, description: "Restricts the API token to calls from these networks, such as 10.0.0.0/8."}
              additionalProperties: false
      responses:
        "201": {description: "The API token is created. Only this response contains its secret.", content: {application/json: {schema: {$ref: "#/components/schemas/NewToken"}}}}
        "202": {description: "The change is accepted and takes effect when Kafka is available again.", content: {application/json: {schema: {$ref: "#/components/schemas/NewToken"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Tokens/{tokenId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: tokenId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    delete:
      tags: [Accounts]
      operationId: revokeToken
      summary: "Revoke an API token immediately and permanently"
      responses:
        "200": {description: "The API token is revoked.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The revocation takes effect on every gateway within a second.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Tokens/{tokenId}/Renew:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: tokenId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    post:
      tags: [Accounts]
      operationId: renewToken
      summary: "Rotate an API token"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                overlapHours: {type: integer, minimum: 0, maximum: 2160, default: 24}
              additionalProperties: false
      responses:
        "201": {description: "The API token has a new secret. The previous secret stays valid for a limited time, so that programs can switch.", content: {application/json: {schema: {$ref: "#/components/schemas/NewToken"}}}}
        "202": {description: "The change is accepted and takes effect when Kafka is available again.", content: {application/json: {schema: {$ref: "#/components/schemas/NewToken"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Groups:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listGroups
      summary: "List groups"
      responses:
        "200": {description: "The groups.", content: {application/json: {schema: {$ref: "#/components/schemas/GroupList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addGroup
      summary: "Create a group"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GroupWords"}}}}
      responses:
        "201": {description: "The group is created.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Groups/{entityId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: getGroup
      summary: "Get a group"
      responses:
        "200": {description: "The group.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeGroup
      summary: "Update the given fields of a group"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GroupWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: removeGroup
      summary: "Delete a group"
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      responses:
        "200": {description: "The group is deleted. Existing signatures are not affected.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Certificates:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listCertificates
      summary: "List certificates"
      responses:
        "200": {description: "The certificates.", content: {application/json: {schema: {$ref: "#/components/schemas/CertificateList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addCertificate
      summary: "Add a certificate"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CertificateWords"}}}}
      responses:
        "201": {description: "The certificate is added.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/SigningCertificate"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Certificates/{entityId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: getCertificate
      summary: "Get a certificate"
      responses:
        "200": {description: "The certificate.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/SigningCertificate"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeCertificate
      summary: "Update the given fields of a certificate"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CertificateWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/SigningCertificate"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: removeCertificate
      summary: "Delete a certificate"
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      responses:
        "200": {description: "The certificate is deleted. Existing signatures are not affected.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Projects/{entityId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: getProject
      summary: "Get a project"
      responses:
        "200": {description: "The project.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Project"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeProject
      summary: "Update the given fields of a project"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ProjectWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Project"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: removeProject
      summary: "Delete a project"
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      responses:
        "200": {description: "The project is deleted. Existing signatures are not affected.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/ArtifactConfigurations:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listArtifactConfigurations
      summary: "List artifact configurations, optionally filtered by `project`"
      parameters: [{name: project, in: query, schema: {type: string}}]
      responses:
        "200": {description: "The artifact configurations.", content: {application/json: {schema: {$ref: "#/components/schemas/ArtifactConfigurationList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addArtifactConfiguration
      summary: "Create an artifact configuration"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ArtifactConfigurationWords"}}}}
      responses:
        "201": {description: "The artifact configuration is created.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/ArtifactConfiguration"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/ArtifactConfigurations/{entityId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: getArtifactConfiguration
      summary: "Get an artifact configuration"
      responses:
        "200": {description: "The artifact configuration.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/ArtifactConfiguration"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeArtifactConfiguration
      summary: "Update the given fields of an artifact configuration"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ArtifactConfigurationWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/ArtifactConfiguration"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: removeArtifactConfiguration
      summary: "Delete an artifact configuration"
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      responses:
        "200": {description: "The artifact configuration is deleted. Existing signatures are not affected.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningPolicies/{entityId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: getSigningPolicy
      summary: "Get a signing policy"
      responses:
        "200": {description: "The signing policy.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicy"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeSigningPolicy
      summary: "Update the given fields of a signing policy"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicyWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicy"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: removeSigningPolicy
      summary: "Delete a signing policy"
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      responses:
        "200": {description: "The signing policy is deleted. Existing signatures are not affected.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Webhooks:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listWebhooks
      summary: "List webhooks"
      responses:
        "200": {description: "The webhooks.", content: {application/json: {schema: {$ref: "#/components/schemas/WebhookList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: addWebhook
      summary: "Create a webhook"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/WebhookWords"}}}}
      responses:
        "201": {description: "The webhook is created.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Webhooks/{entityId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: getWebhook
      summary: "Get a webhook"
      responses:
        "200": {description: "The webhook.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeWebhook
      summary: "Update the given fields of a webhook"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/WebhookWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: removeWebhook
      summary: "Delete a webhook"
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      responses:
        "200": {description: "The webhook is deleted.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Organization:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: getOrganization
      summary: "Get the organization's name, contact and limits"
      responses:
        "200": {description: "The organization.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Organization"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: changeOrganization
      summary: "Update the given fields of the organization"
      description: "A null value clears a field."
      parameters: [{$ref: "#/components/parameters/ifMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/OrganizationWords"}}}}
      responses:
        "200": {description: "The change has taken effect.", headers: {ETag: {required: true, schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Organization"}}}}
        "202": {description: "The change has not taken effect yet. It is waiting for Kafka or for administrators' signatures.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "412": {$ref: "#/components/responses/Changed"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/ArtifactConfigurations/Trial:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Administration]
      operationId: tryArtifactConfiguration
      summary: "Test an artifact configuration on a sample file"
      description: "Reports which files the artifact configuration would sign. The gateway stores nothing and notifies no approvers. The query parameters select files of a large archive, as they do for a signing request's `Contents`. Send both form parts again with each such call."
      parameters:
        - {name: group, in: query, schema: {$ref: "#/components/schemas/FileGroup"}}
        - {name: q, in: query, schema: {type: string}, description: "Returns only files whose path contains this text (case-insensitive)."}
        - {name: page, in: query, schema: {type: integer, minimum: 1, default: 1}}
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              required: [Xml, Artifact]
              properties:
                Xml: {type: string, description: "The XML of the artifact configuration. It does not need to be saved first."}
                Artifact: {type: string, format: binary}
              additionalProperties: {type: string, description: "Parameters.<name>, as in a submission."}
      responses:
        "200": {description: "The contents, as a signing request would show them.", content: {application/json: {schema: {$ref: "#/components/schemas/Contents"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/ArtifactConfigurations/Suggest:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Administration]
      operationId: suggestArtifactConfiguration
      summary: "Generate an artifact configuration from a sample file"
      description: "Returns the same XML as `countersign configuration suggest`. The configuration signs the unsigned programs in the file and verifies those that are already signed. The gateway stores nothing."
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              required: [Artifact]
              properties:
                Artifact: {type: string, format: binary}
      responses:
        "200": {description: "The suggested configuration.", content: {application/json: {schema: {type: object, required: [xml], properties: {xml: {type: string}}, additionalProperties: false}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningPolicies/{entityId}/Trial:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    post:
      tags: [Administration]
      operationId: trySigningPolicy
      summary: "Simulate a signing policy change on the policy's last 50 requests and their recorded decisions, without saving it"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicyWords"}}}}
      responses:
        "200": {description: "The signing requests that would have had a different result.", content: {application/json: {schema: {$ref: "#/components/schemas/Trial"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Drafts:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listDrafts
      summary: "List drafts: changes that take effect only after administrators sign them with their administrator keys"
      responses:
        "200": {description: "At most 100 drafts, newest first.", content: {application/json: {schema: {$ref: "#/components/schemas/DraftList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Drafts/{draftId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: draftId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    get:
      tags: [Administration]
      operationId: getDraft
      summary: "Get a draft for signing"
      responses:
        "200": {description: "The draft's changes: the exact bytes to sign, as `config apply --export` writes them. `countersign policy sign` displays them in readable form.", content: {application/json: {schema: {type: object, required: [format, changes], properties: {format: {const: countersign-changes-v1}, changes: {type: array}}}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    put:
      tags: [Administration]
      operationId: signDraft
      summary: "Add administrators' signatures to a draft"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [signatures]
              properties:
                signatures:
                  type: array
                  items:
                    type: object
                    required: [id, keyId, sig]
                    properties:
                      id: {$ref: "#/components/schemas/Id", description: "The ID of the change."}
                      keyId: {type: string}
                      sig: {$ref: "#/components/schemas/Base64"}
                    additionalProperties: false
              additionalProperties: false
      responses:
        "200": {description: "The draft has all required signatures, and its changes have taken effect.", content: {application/json: {schema: {type: object, required: [pending], properties: {pending: {const: false}}, additionalProperties: false}}}}
        "202": {description: "More administrators must sign, or Kafka is unavailable.", content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    delete:
      tags: [Administration]
      operationId: discardDraft
      summary: "Discard a draft"
      responses:
        "200": {description: "The draft is discarded.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Activity:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listChanges
      summary: "List all configuration changes in the organization, newest first"
      parameters:
        - {name: user, in: query, schema: {type: string}, description: "Returns only changes made by the user with this slug."}
        - {name: from, in: query, schema: {type: string}, description: "Returns only changes made on or after this date (2026-12-31, UTC) or time."}
        - {name: to, in: query, schema: {type: string}, description: "Returns only changes made up to this date or time. A date includes the whole day."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: "The `next` value from the previous page."}
        - {name: kind, in: query, schema: {enum: [Organization, Users, Groups, Tokens, Certificates, Projects, ArtifactConfigurations, SigningPolicies, Webhooks, Freezes]}}
      responses:
        "200": {description: "One page of changes.", content: {application/json: {schema: {$ref: "#/components/schemas/Activity"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/AuditLog:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: getAuditLogStatus
      summary: "Get the status of the audit log"
      description: >-
        The gateway fetches the newest checkpoint, verifies the auditor's signature on it, and verifies that it covers the newest
        entry. All organizations of an installation share one log. Requires an administrator role or the Global reader role.
      responses:
        "200": {description: "The status.", content: {application/json: {schema: {$ref: "#/components/schemas/AuditLogStatus"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/AuditEvents:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listAuditEvents
      summary: "List the activity of the organization, an entity or a signing request, newest first"
      description: >-
        Returns configuration changes, sign-ins, account changes, key creations, submissions, decisions and downloads. The
        list contains only entries that the caller may see. A page can have fewer entries than `limit`, or none; the list is
        complete when `next` is absent.
      parameters:
        - {name: entity, in: query, schema: {type: string}, description: "The ID of a user, certificate, project, signing policy, other entity or signing request. Without it, the list covers the organization, and requires an administrator role or the Global reader role."}
        - {name: type, in: query, schema: {type: string}, description: "A comma-separated list of `changes`, `sign-ins`, `accounts`, `keys`, `requests`, `decisions` and `downloads`."}
        - {name: kind, in: query, schema: {type: string}, description: "Returns only configuration changes of this kind of entity, such as `SigningPolicies` or `Freezes`."}
        - {name: user, in: query, schema: {type: string}, description: "Returns only actions by the user with this slug."}
        - {name: from, in: query, schema: {type: string}, description: "Returns only entries on or after this date (2026-12-31, UTC) or time."}
        - {name: to, in: query, schema: {type: string}, description: "Returns only entries up to this date or time. A date includes the whole day."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 200, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: "The `next` value from the previous page."}
        - {name: log, in: query, schema: {const: "true"}, description: "Adds each entry's index in the audit log. This is slower."}
      responses:
        "200": {description: "One page of entries.", content: {application/json: {schema: {$ref: "#/components/schemas/AuditEvents"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Organization/Activity:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listOrganizationChanges
      summary: "List changes to the organization's own settings, newest first"
      parameters:
        - {name: user, in: query, schema: {type: string}, description: "Returns only changes made by the user with this slug."}
        - {name: from, in: query, schema: {type: string}, description: "Returns only changes made on or after this date (2026-12-31, UTC) or time."}
        - {name: to, in: query, schema: {type: string}, description: "Returns only changes made up to this date or time. A date includes the whole day."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: "The `next` value from the previous page."}
        - {name: log, in: query, schema: {const: "true"}}
      responses:
        "200": {description: "One page of changes. With `log=true`, each change includes its position in the audit log once it is logged.", content: {application/json: {schema: {$ref: "#/components/schemas/Activity"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/{kind}/{entityId}/Activity:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: kind, in: path, required: true, schema: {enum: [Users, Groups, Tokens, Certificates, Projects, ArtifactConfigurations, SigningPolicies, Webhooks]}}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: listChangesOf
      summary: "List changes to one entity, newest first"
      parameters:
        - {name: user, in: query, schema: {type: string}, description: "Returns only changes made by the user with this slug."}
        - {name: from, in: query, schema: {type: string}, description: "Returns only changes made on or after this date (2026-12-31, UTC) or time."}
        - {name: to, in: query, schema: {type: string}, description: "Returns only changes made up to this date or time. A date includes the whole day."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: "The `next` value from the previous page."}
        - {name: log, in: query, schema: {const: "true"}}
      responses:
        "200": {description: "One page of changes. With `log=true`, each change includes its position in the audit log once it is logged.", content: {application/json: {schema: {$ref: "#/components/schemas/Activity"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SignerPools:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listSignerPools
      summary: "List the signer pools that the organization may use, with their keys for PFX imports"
      responses:
        "200": {description: "The signer pools.", content: {application/json: {schema: {$ref: "#/components/schemas/SignerPoolList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/CertificatePreview:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Administration]
      operationId: previewCertificate
      summary: "Describe a certificate file without adding it"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [chain]
              properties:
                chain: {type: string, description: "The certificate and its issuers, in PEM format and in any order."}
              additionalProperties: false
      responses:
        "200":
          description: "The chain that the file contains."
          content:
            application/json:
              schema:
                type: object
                required: [chain]
                properties:
                  chain: {$ref: "#/components/schemas/CertificateChain"}
                additionalProperties: false
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Keys:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listKeys
      summary: "List the keys that were requested through this API, newest first"
      responses:
        "200": {description: "The keys.", content: {application/json: {schema: {$ref: "#/components/schemas/PoolKeyList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: makeKey
      summary: "Generate or import a key in a signer pool's HSM, with a certificate signing request (CSR)"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PoolKeyWords"}}}}
      responses:
        "202": {description: "Key generation is requested. Poll `GET Keys/{keyId}` for the result.", content: {application/json: {schema: {$ref: "#/components/schemas/PoolKey"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Keys/{keyId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: keyId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    get:
      tags: [Administration]
      operationId: getKey
      summary: "Get a key"
      responses:
        "200": {description: "The key and the state of its generation.", content: {application/json: {schema: {$ref: "#/components/schemas/PoolKey"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/FailingWebhooks:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listFailingWebhooks
      summary: "List the webhooks whose latest delivery attempt failed"
      responses:
        "200": {description: "The failing webhooks.", content: {application/json: {schema: {$ref: "#/components/schemas/FailingWebhooks"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Webhooks/{entityId}/Test:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    post:
      tags: [Administration]
      operationId: testWebhook
      summary: "Send a test delivery"
      description: "The payload has the status Test and a SigningRequestId of zeros. It is attempted once."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "202": {description: "The delivery is queued.", content: {application/json: {schema: {$ref: "#/components/schemas/TestDelivery"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Webhooks/{entityId}/Deliveries:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/entityId"}
    get:
      tags: [Administration]
      operationId: listDeliveries
      summary: "List a webhook's recent deliveries and their responses, newest first"
      responses:
        "200": {description: "At most 100 deliveries.", content: {application/json: {schema: {$ref: "#/components/schemas/DeliveryList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: deliverAgain
      summary: "Resend a webhook delivery"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [deliveryId]
              properties:
                deliveryId: {$ref: "#/components/schemas/Id"}
              additionalProperties: false
      responses:
        "202": {description: "The delivery is queued.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Dashboard:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: getDashboard
      summary: "Get figures of the signing policies whose requests the caller may see"
      parameters:
        - {name: days, in: query, schema: {type: integer, minimum: 1, maximum: 90, default: 30}, description: "The length of the period, which includes today."}
      responses:
        "200": {description: "The dashboard's figures.", content: {application/json: {schema: {$ref: "#/components/schemas/Dashboard"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: listRequests
      summary: "List the signing requests that the caller may see, newest first"
      parameters:
        - {name: status, in: query, schema: {type: string}, description: "One public status, or a comma-separated list of them."}
        - {name: projectSlug, in: query, schema: {type: string}}
        - {name: signingPolicySlug, in: query, schema: {type: string}}
        - {name: certificateSlug, in: query, schema: {type: string}, description: "Returns only requests that were or will be signed with the certificate that has this slug. The slug of a deleted certificate also works."}
        - {name: submitter, in: query, schema: {type: string}, description: "The submitter's slug, or `me`."}
        - {name: q, in: query, schema: {type: string, minLength: 1, maxLength: 255}, description: "Searches by ID, file name, description or SHA-256. An ID can be shortened to its first 6 characters. Otherwise each of up to 16 words must occur anywhere in the file name or the description, in any case: `eyes` finds wineyes.exe. 64 hexadecimal digits act like `sha256`. A new request can be found by its text after a few seconds."}
        - {name: fileName, in: query, schema: {type: string, minLength: 1}, description: "Matches the beginnings of words in the file name. For example, `hello set` finds HelloSetup.exe."}
        - {name: from, in: query, schema: {type: string}, description: "Returns only requests submitted on or after this date (2026-12-31, UTC) or time."}
        - {name: to, in: query, schema: {type: string}, description: "Returns only requests submitted up to this date or time. A date includes the whole day."}
        - {name: signedFrom, in: query, schema: {type: string}, description: "Returns only requests signed (`finishedAt`) on or after this date or time, most recently signed first. The other filters still apply."}
        - {name: waitsFor, in: query, schema: {const: me}, description: "Returns only requests that await the caller's decision, the first to expire first. There is no cursor, and the other filters are ignored."}
        - {name: stuck, in: query, schema: {const: "true"}, description: "Returns only blocked requests, oldest first. `waiting` or `frozen` gives the cause. There is no cursor, and the other filters are ignored."}
        - {name: sha256, in: query, schema: {type: string, pattern: "^[0-9A-Fa-f]{64}$"}, description: "The SHA-256 of the artifact or of a file inside it, before or after signing."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 100}}
        - {name: cursor, in: query, schema: {type: string}, description: "The `next` value from the previous page."}
        - {name: before, in: query, deprecated: true, schema: {type: string}, description: "An alias of `cursor`. It also accepts a time in milliseconds since 1970."}
      responses:
        "200": {description: "One page of signing requests.", content: {application/json: {schema: {$ref: "#/components/schemas/RequestList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Requests]
      operationId: submit
      summary: "Submit an artifact for signing"
      description: |
        Field names are case-insensitive, and the parts can be in any order. Use either slugs or IDs, not both. The response to a fast request (only
        for signing policies without approval) is the signed file.

        A file named payload.json that contains a JSON object is a hash request. In a fast request, such a file can have any name. Its signed
        artifact, which is also the response to a fast request, is the same object with the signature added.

        A duplicate submission returns the original request. Without an Idempotency-Key, this applies for a limited time (`idempotency.window`), and
        only if the original request did not fail and was not denied or canceled. A submission is a duplicate if all of these match: the principal;
        the project, signing policy, certificate and artifact configuration, including their revisions; the description, file name, SHA-256,
        parameters, origin, build settings file and cancellation timeout.

        Each text value (the description, a parameter value or an origin value) is limited to 16384 bytes, and all of them together to about 56 KB.
        The parameters and the artifact configuration together are limited to 57344 bytes. A 400 response names the field, its size and the limit.

        While the signing policy, its project, its key or the organization is frozen, the gateway rejects new submissions with 403 `signing.frozen`
        and "frozen by WHO: WHY". If the slugs or IDs precede the file, it responds before the file is uploaded. A duplicate submission still returns
        its original request, and the file of a request that was submitted without one is still accepted. These requests wait until the freeze is
        lifted. The same rules apply to all other ways to submit.
      parameters: &submitParameters
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {name: traceparent, in: header, schema: {type: string}, description: "The caller's W3C Trace Context. All spans for the signing request become its descendants."}
        - {name: waitSeconds, in: query, schema: {type: integer, minimum: 0, maximum: 60, default: 60}, description: "For a fast request, the maximum time to wait for the signature. After that, the response is 503. Repeating the call finds the same signing request."}
      requestBody: &submitBody
        required: true
        content:
          multipart/form-data:
            schema: {$ref: "#/components/schemas/Submission"}
      responses: &submitResponses
        "200":
          description: "The fast request is complete."
          headers:
            Location: {schema: {type: string, format: uri}}
          content:
            application/octet-stream: {schema: {type: string}}
            application/json: {schema: {$ref: "#/components/schemas/SignedHash"}}
        "201":
          description: "The signing request is accepted and stored on every in-sync Kafka replica."
          headers:
            Location: {required: true, schema: {type: string, format: uri, pattern: "/SigningRequests/[0-9a-f-]{36}$"}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Submitted"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OtherBody"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /Api/v1/{organizationId}/SigningRequests/SubmitWithArtifact:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Requests]
      operationId: submitWithArtifact
      summary: "Submit an artifact for signing (alias of POST SigningRequests)"
      parameters: *submitParameters
      requestBody: *submitBody
      responses: *submitResponses

  /Api/v1/{organizationId}/SigningRequests/SubmitWithoutArtifact:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Requests]
      operationId: submitWithoutArtifact
      summary: "Create a signing request and upload its artifact later"
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              required: [UnsignedArtifactMetadata.FileName, UnsignedArtifactMetadata.Sha256Hash]
              properties:
                ProjectSlug: {type: string}
                SigningPolicySlug: {type: string}
                ArtifactConfigurationSlug: {type: string}
                SigningPolicyId: {$ref: "#/components/schemas/Id"}
                ArtifactConfigurationId: {$ref: "#/components/schemas/Id"}
                UnsignedArtifactMetadata.FileName: {type: string}
                UnsignedArtifactMetadata.Sha256Hash: {type: string, pattern: "^[0-9A-Fa-f]{64}$"}
                Description: {type: string, maxLength: 16384}
                CancellationTimeoutInSeconds: {type: string, pattern: "^[0-9]+$"}
              patternProperties:
                "^Origin[.]": {type: string}
                "^Parameters": {type: string}
      responses:
        "201": {description: "The signing request is waiting for its artifact. Upload it to `uploadLink` within one day.", content: {application/json: {schema: {$ref: "#/components/schemas/Submitted"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OtherBody"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /Api/v1/{organizationId}/SigningRequests/SubmitWithArtifactRetrievalLink:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Requests]
      operationId: submitWithArtifactRetrievalLink
      summary: "Submit an artifact by URL"
      description: "The gateway downloads it before responding, from an https address that is public or in `retrieval.networks`, and does not store the URL or headers."
      parameters: *submitParameters
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              required: [ArtifactRetrievalLink.Url, ArtifactRetrievalLink.FileName, ArtifactRetrievalLink.Sha256Hash]
              properties:
                ProjectSlug: {type: string}
                SigningPolicySlug: {type: string}
                ArtifactConfigurationSlug: {type: string}
                SigningPolicyId: {$ref: "#/components/schemas/Id"}
                ArtifactConfigurationId: {$ref: "#/components/schemas/Id"}
                ArtifactRetrievalLink.Url: {type: string}
                ArtifactRetrievalLink.FileName: {type: string}
                ArtifactRetrievalLink.Sha256Hash: {type: string, pattern: "^[0-9A-Fa-f]{64}$"}
                Description: {type: string, maxLength: 16384}
                IsFastSigningRequest: {type: string}
                CancellationTimeoutInSeconds: {type: string, pattern: "^[0-9]+$"}
              patternProperties:
                "^ArtifactRetrievalLink[.]HttpHeaders": {type: string, description: "Up to 32 headers, as HttpHeaders[0].Key with HttpHeaders[0].Value, or as HttpHeaders.NAME. They are not sent after a redirect to another origin."}
                "^Origin[.]": {type: string}
                "^Parameters": {type: string}
      responses: *submitResponses

  /Api/v1/{organizationId}/SigningRequests/Resubmit:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Requests]
      operationId: resubmit
      summary: "Resubmit another request's artifact under the given signing policy"
      parameters:
        - {$ref: "#/components/parameters/idempotencyKey"}
      requestBody:
        required: true
        content:
          multipart/form-data:
            schema:
              type: object
              required: [OriginalSigningRequestId]
              properties:
                OriginalSigningRequestId: {$ref: "#/components/schemas/Id"}
                SigningPolicySlug: {type: string}
                SigningPolicyId: {$ref: "#/components/schemas/Id"}
                ArtifactConfigurationSlug: {type: string, description: "Defaults to the artifact configuration of the original request."}
                ArtifactConfigurationId: {$ref: "#/components/schemas/Id"}
                Description: {type: string, maxLength: 16384}
                CancellationTimeoutInSeconds: {type: string, pattern: "^[0-9]+$"}
              patternProperties:
                "^Parameters": {type: string}
      responses:
        "201": {description: "The signing request is accepted. It keeps the original request's origin, but needs its own authorization.", content: {application/json: {schema: {$ref: "#/components/schemas/Submitted"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OtherBody"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/UploadUnsignedArtifact:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: uploaded
      summary: "Get the progress of an upload"
      responses:
        "200": {description: "The number of bytes received so far.", content: {application/json: {schema: {$ref: "#/components/schemas/Upload"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Requests]
      operationId: upload
      summary: "Upload the artifact of a signing request that was submitted without one"
      description: "Send the raw bytes, not a form. To upload in chunks, use Content-Range (bytes 0-99/200). The gateway keeps the received part of an interrupted chunk, and the next chunk must start where it ended. Uploading a complete artifact again has no effect."
      parameters:
        - {name: Content-Range, in: header, schema: {type: string, pattern: "^bytes [0-9]+-[0-9]+/([0-9]+|[*])$"}}
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        "202": {description: "The data is received. When the artifact is complete, the gateway accepts it like any other submission.", content: {application/json: {schema: {$ref: "#/components/schemas/Upload"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "416": {$ref: "#/components/responses/OutOfRange"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /Api/v1/{organizationId}/SigningRequests/SignHash:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Requests]
      operationId: signHash
      summary: "Sign a hash and return the signature"
      parameters:
        - {$ref: "#/components/parameters/idempotencyKey"}
        - {name: projectSlug, in: query, schema: {type: string}, description: "An alternative to the same field in the body."}
        - {name: signingPolicySlug, in: query, schema: {type: string}, description: "An alternative to the same field in the body."}
        - {name: waitSeconds, in: query, schema: {type: integer, minimum: 0, maximum: 60, default: 60}, description: "The maximum time to wait for the signature. After that, the response is 503. Repeating the call finds the same signing request."}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              allOf:
                - {$ref: "#/components/schemas/HashPayload"}
                - type: object
                  properties:
                    ProjectSlug: {type: string}
                    SigningPolicySlug: {type: string}
                    SigningPolicyId: {$ref: "#/components/schemas/Id"}
      responses:
        "200": {description: "The request body with the signature added.", content: {application/json: {schema: {$ref: "#/components/schemas/SignedHash"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OtherBody"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/Repeat:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: findRepeat
      summary: "Find a signing request by its Idempotency-Key before uploading the artifact"
      parameters:
        - {name: Idempotency-Key, in: header, required: true, schema: {type: string}, description: "The Idempotency-Key of the submission."}
        - {name: projectSlug, in: query, schema: {type: string}, description: "Use either slugs or IDs, as in the submission."}
        - {name: signingPolicySlug, in: query, schema: {type: string}}
        - {name: artifactConfigurationSlug, in: query, schema: {type: string}, description: "Defaults to the project's default artifact configuration."}
        - {name: signingPolicyId, in: query, schema: {$ref: "#/components/schemas/Id"}}
        - {name: artifactConfigurationId, in: query, schema: {$ref: "#/components/schemas/Id"}}
      responses:
        "200": {description: "The result of the lookup.", content: {application/json: {schema: {$ref: "#/components/schemas/Repeat"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: getRequest
      summary: "Get a signing request"
      parameters:
        - {$ref: "#/components/parameters/waitSeconds"}
        - {name: known, in: query, schema: {$ref: "#/components/schemas/WorkflowStatus"}, description: "The workflow status that the caller saw last. If the current status differs, the gateway responds without waiting."}
      responses:
        "200": {description: "The signing request.", content: {application/json: {schema: {$ref: "#/components/schemas/Request"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Status:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: getStatus
      summary: "Get the status of a signing request"
      parameters:
        - {$ref: "#/components/parameters/waitSeconds"}
      responses:
        "200": {description: "The current status.", content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/SignedArtifact:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: getSignedArtifact
      summary: "Download the signed artifact"
      description: "Supports range requests and HEAD."
      parameters: &downloadParameters
        - {name: Range, in: header, schema: {type: string, pattern: "^bytes="}}
      responses: &downloadResponses
        "200":
          description: "The whole file."
          headers:
            Content-Disposition: {required: true, schema: {type: string, pattern: "^attachment; filename="}}
            ETag: {required: true, schema: {type: string}, description: "The SHA-256 of the whole file."}
            Content-Length: {required: true, schema: {type: string}}
          content:
            application/octet-stream: {schema: {type: string}}
        "206":
          description: "The requested range of the file."
          headers:
            Content-Range: {required: true, schema: {type: string, pattern: "^bytes [0-9]+-[0-9]+/[0-9]+$"}}
            Content-Length: {required: true, schema: {type: string}}
          content:
            application/octet-stream: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "416": {$ref: "#/components/responses/BadRange"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/UnsignedArtifact:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: getUnsignedArtifact
      summary: "Download the artifact as it was submitted"
      description: "Supports range requests and HEAD."
      parameters: *downloadParameters
      responses: *downloadResponses

  /Api/GitHub/{organizationId}/SigningRequests:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [GitHub]
      operationId: submitFromGitHub
      summary: "Submit a GitHub workflow artifact, with the origin that GitHub reports"
      description: |
        The gateway downloads the artifact from GitHub. It responds when the artifact is stored and inspected, or 10 seconds after it was stored.
        Every 4xx response has `validationResult`. Another attempt of the same workflow run, with the same artifact and parameters, returns the
        existing signing request, unless that request ended without a signature or its configuration has changed.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [artifactId, gitHubWorkflowRunId, gitHubRepository, gitHubToken, signPathProjectSlug, signPathSigningPolicySlug]
              properties:
                artifactId: {type: [string, integer], pattern: "^[0-9]{1,18}$"}
                gitHubWorkflowRunId: {type: [string, integer], pattern: "^[0-9]{1,18}$"}
                gitHubRepository: {type: string, description: "The repository, as OWNER/NAME."}
                gitHubToken: {type: string, maxLength: 4096, description: "A GitHub token with read access to the repository's actions. The gateway sends it to `github.api_url` and does not store it."}
                signPathProjectSlug: {type: string}
                signPathSigningPolicySlug: {type: string}
                signPathArtifactConfigurationSlug: {type: [string, "null"], description: "If empty, the project's default artifact configuration is used."}
                parameters:
                  type: [array, "null"]
                  maxItems: 64
                  items: {type: object, required: [name, value], properties: {name: {type: string, minLength: 1}, value: {type: string}}}
      responses:
        "201":
          description: "The new or existing signing request."
          headers:
            Location: {required: true, schema: {$ref: "#/components/schemas/Link"}}
          content:
            application/json:
              schema:
                type: object
                required: [signingRequestId, signingRequestUrl, logs]
                properties:
                  signingRequestId: {$ref: "#/components/schemas/Id"}
                  signingRequestUrl: {$ref: "#/components/schemas/Link"}
                  logs:
                    type: array
                    description: "Lines to print in the build log."
                    items: {type: object, required: [level, message], properties: {level: {enum: [Information, Warning]}, message: {type: string}}, additionalProperties: false}
                additionalProperties: false
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "410": {$ref: "#/components/responses/Gone"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "422": {$ref: "#/components/responses/OtherBody"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /Api/GitHub/{organizationId}/SigningRequests/{requestId}/Status:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [GitHub]
      operationId: getStatusForGitHub
      summary: "Get the status of a signing request (same as getStatus)"
      parameters:
        - {$ref: "#/components/parameters/waitSeconds"}
      responses:
        "200": {description: "The current status.", content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/GitHub/{organizationId}/SigningRequests/{requestId}/SignedArtifact:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [GitHub]
      operationId: getSignedArtifactForGitHub
      summary: "Download the signed artifact (same as getSignedArtifact)"
      description: "It is a ZIP archive unless the workflow uploaded an unarchived file."
      parameters: *downloadParameters
      responses: *downloadResponses

  /Api/v1/{organizationId}/SigningRequests/{requestId}/BuildSettingsFile:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: getBuildSettingsFile
      summary: "Download the build settings file, if one was submitted"
      description: "It is deleted with the artifacts when their retention period ends."
      parameters: *downloadParameters
      responses: *downloadResponses

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Approve:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    post:
      tags: [Requests]
      operationId: approve
      summary: "Approve a signing request with a person's session or API token, plus the e-mail code if the signing policy requires it"
      requestBody: &voteBody
        content:
          application/json: {schema: {$ref: "#/components/schemas/Vote"}}
      responses: &voteResponses
        "200": {description: "The result of the decision.", content: {application/json: {schema: {$ref: "#/components/schemas/Decided"}}}}
        "202": {description: "The decision is recorded, but its result is not available yet.", content: {application/json: {schema: {$ref: "#/components/schemas/Recorded"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Deny:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    post:
      tags: [Requests]
      operationId: deny
      summary: "Deny a signing request"
      description: "An approver's session or API token is enough under every signing policy; the e-mail code is optional. One denial ends the request."
      requestBody: *voteBody
      responses: *voteResponses

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Cancel:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    post:
      tags: [Requests]
      operationId: cancel
      summary: "Cancel a signing request before its key is used"
      description: >
        A 200 response means that the cancellation is recorded. Check the request's status for the result. If the key is used at the same moment, the
        request is signed. A canceled request stays canceled, even if a signer finishes it later. A request for an archive or for detached signatures
        can be canceled while it is being signed: the signer stops using the key, and no file is delivered. A blocked request (`waiting`) can be
        canceled at any time.
      requestBody: &commandBody
        content:
          application/json: {schema: {$ref: "#/components/schemas/Comment"}}
      responses: &commandResponses
        "200": {description: "The cancellation is recorded.", content: {application/json: {schema: {$ref: "#/components/schemas/Nothing"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Resend:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    post:
      tags: [Requests]
      operationId: resend
      summary: "Resend the outstanding approval e-mails of a pending signing request"
      requestBody:
        content:
          application/json:
            schema:
              type: object
              allOf: [{$ref: "#/components/schemas/Comment"}]
              properties:
                onlyMine: {type: boolean, default: false, description: "Resends only the caller's own e-mail. Every approver of the signing policy may do this."}
      responses: *commandResponses

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Contents:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: contents
      summary: "Get an artifact's contents, the planned signatures, and a comparison with the previous release"
      description: |
        Without parameters, the response is an overview of limited size. `items` lists the artifact and the files in it. If it contains more than 49
        files, `items` lists only the ten most important files of each group. `inside` counts all files. With any parameter, the response contains
        only the matching files, 50 per page.
      parameters:
        - {name: group, in: query, schema: {$ref: "#/components/schemas/FileGroup"}}
        - {name: change, in: query, schema: {$ref: "#/components/schemas/FileChange"}}
        - {name: q, in: query, schema: {type: string}, description: "Returns only files whose path contains this text (case-insensitive)."}
        - {name: page, in: query, schema: {type: integer, minimum: 1, default: 1}}
      responses:
        "200": {description: "The contents. There are no items until the artifact has been inspected.", content: {application/json: {schema: {$ref: "#/components/schemas/Contents"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Timeline:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Requests]
      operationId: timeline
      summary: "Get the events of a signing request in chronological order"
      parameters:
        - {name: log, in: query, schema: {const: "true"}, description: "Includes each event's position in the audit log, which makes the call slower. The position is omitted if the event is not logged yet or the audit log cannot be read."}
      responses:
        "200":
          description: "The events so far."
          content:
            application/json:
              schema:
                type: object
                required: [timeline]
                properties:
                  timeline:
                    type: array
                    items:
                      type: object
                      required: [at, what]
                      properties:
                        at: {$ref: "#/components/schemas/Time"}
                        what: {enum: [submitted, inspected, asked, approved, denied, authorized, signed, failed, canceled, expired]}
                        by:
                          type: object
                          required: [userId, name]
                          properties:
                            userId: {$ref: "#/components/schemas/Id"}
                            name: {type: string}
                            slug: {type: string}
                            isCi: {type: boolean}
                          additionalProperties: false
                        comment: {type: string}
                        logIndex: {type: integer, minimum: 0, description: "The index of this event in the audit log."}
                      additionalProperties: false
                additionalProperties: false
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Events:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: events
      summary: "Stream status changes of the signing requests that the caller may see, as server-sent events"
      description: "A `request` event has signingRequestId, status, workflowStatus, isFinalStatus, projectId, signingPolicyId and at. A `missed` event means that some events are no longer available, so the client must reload its lists. The stream closes after ten minutes. To resume it at any gateway, reconnect with Last-Event-ID."
      parameters:
        - {name: Last-Event-ID, in: header, schema: {type: string, pattern: "^[0-9]+([.][0-9]+)*$"}}
        - {name: lastEventId, in: query, schema: {type: string, pattern: "^[0-9]+([.][0-9]+)*$"}, description: "An alternative to the Last-Event-ID header, for clients that cannot send it."}
      responses:
        "200": {description: "The event stream. It continues until either side closes the connection.", content: {text/event-stream: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Cryptoki/MySigningPolicies:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Requests]
      operationId: mySigningPolicies
      summary: "List the signing policies that the caller may submit to, with their public keys"
      parameters:
        - {name: projectSlug, in: query, schema: {type: string}}
        - {name: signingPolicySlug, in: query, schema: {type: string}}
      responses:
        "200": {description: "The signing policies.", content: {application/json: {schema: {$ref: "#/components/schemas/SigningPolicies"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Configuration:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: getConfiguration
      summary: "Get all of the organization's entities, which `countersign config apply` compares with a file"
      responses:
        "200": {description: "The entities.", content: {application/json: {schema: {$ref: "#/components/schemas/Configuration"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: changeConfiguration
      summary: "Create new revisions of entities atomically"
      description: >-
        The ID of a new entity is a random (version 4) UUID, or the ID that `countersign config apply` derives from its slug. An entity can refer only
        to entities of the same organization that exist or are created in the same call. Otherwise the response is 400 `config.invalid`.
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/ConfigurationChange"}}
      responses:
        "200": {description: "The revisions that are now in effect.", content: {application/json: {schema: {$ref: "#/components/schemas/Applied"}}}}
        "202": {description: "The change is accepted and takes effect when Kafka is available again. You do not need to send it again.", content: {application/json: {schema: {$ref: "#/components/schemas/Applied"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Configuration/Trial:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Administration]
      operationId: tryConfigurationChange
      summary: "Check new revisions of entities without saving them"
      description: >-
        Runs the same checks as `POST Configuration`, requires the same roles and returns the same errors. `countersign config apply --dry-run` uses it.
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/ConfigurationChange"}}
      responses:
        "200":
          description: "The gateway would accept the change. Nothing was saved."
          content:
            application/json:
              schema:
                type: object
                required: [changes]
                properties:
                  changes: {type: integer, minimum: 0, description: "The number of revisions that would be created."}
                additionalProperties: false
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Freezes:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    get:
      tags: [Administration]
      operationId: listFreezes
      summary: "List current and past freezes"
      parameters:
        - {name: kind, in: query, description: "Also report what lifting a freeze of this kind would require. The list is not filtered.", schema: {enum: [key, policy, project, organization, token]}}
        - {name: target, in: query, description: "The ID or name of that freeze's target. Not required for an organization.", schema: {type: string}}
      responses:
        "200": {description: "The freezes.", content: {application/json: {schema: {$ref: "#/components/schemas/FreezeList"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}
    post:
      tags: [Administration]
      operationId: freeze
      summary: "Freeze a key, signing policy, project, organization or API token"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [kind, reason]
              properties:
                kind: {enum: [key, policy, project, organization, token]}
                target: {type: string, description: "An ID or a name. Name a signing policy as PROJECT/POLICY. Not required for an organization."}
                reason: {type: string, minLength: 1, maxLength: 200, description: "Shown to all users whose requests the freeze blocks."}
      responses:
        "200": {description: "The freeze is in effect.", content: {application/json: {schema: {$ref: "#/components/schemas/Freeze"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Freezes/{freezeId}/Thaw:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: freezeId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    post:
      tags: [Administration]
      operationId: thaw
      summary: "Lift a freeze"
      description: "One administrator lifts a freeze that covers only Standard keys. A Protected key requires the signatures of two administrators."
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                reason: {type: string, maxLength: 200}
                body: {$ref: "#/components/schemas/Base64", description: "The exact bytes that the administrators signed. Send this instead of a reason."}
                signatures: {$ref: "#/components/schemas/Signatures"}
      responses:
        "200": {description: "The freeze is lifted.", content: {application/json: {schema: {$ref: "#/components/schemas/Freeze"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Files/Verify:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Signing requests]
      operationId: verifyFile
      summary: "Find out from a file's digests whether it was signed here"
      description: "Searches the signing requests that the caller may read, including the files inside their artifacts. Hash requests are not searched. Send both `digests` and `signatures`, or neither. With `sha256` alone, only exact copies are found."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [sha256]
              additionalProperties: false
              properties:
                sha256: {type: string, pattern: "^[0-9A-Fa-f]{64}$", description: "The SHA-256 of the whole file."}
                digests: {type: array, maxItems: 4, items: {type: string, pattern: "^([0-9A-Fa-f]{2})+$"}, description: "The Authenticode digests, computed from the file: with SHA-256, SHA-384 and SHA-512, and with SHA-1 if a signature uses that."}
                signatures: {type: array, maxItems: 32, items: {type: string, pattern: "^[0-9A-Fa-f]{64}$"}, description: "The SHA-256 of each embedded signature's value (`encryptedDigest`). Empty if the file has no signature."}
      responses:
        "200": {description: "The verdict.", content: {application/json: {schema: {$ref: "#/components/schemas/FileVerification"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Files/VerifyUpload:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
    post:
      tags: [Signing requests]
      operationId: verifyUploadedFile
      summary: "Upload a file to find out whether it was signed here"
      description: "Works like `Files/Verify`, but the gateway computes the digests. It parses the file in a sandbox and does not keep it."
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        "200": {description: "The verdict.", content: {application/json: {schema: {$ref: "#/components/schemas/FileVerification"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Proof:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Signing requests]
      operationId: proof
      summary: "Download the complete proof of a finished signing request"
      description: "The proof discloses nothing of other organizations or requests. So it contains no trust registry if the registry names another organization, and a hash request that was signed in a batch has no proof (404, `proof.shared_record`)."
      responses:
        "200": {description: "The request's audit log entries, evidence and manifest (see proto/INTERFACES.md, Proof files). `countersign audit check` verifies them offline.", content: {application/json: {schema: {$ref: "#/components/schemas/Proof"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/SigningRequests/{requestId}/Receipt:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {$ref: "#/components/parameters/requestId"}
    get:
      tags: [Signing requests]
      operationId: receipt
      summary: "Download the audit receipt of a finished signing request"
      responses:
        "200": {description: "A receipt, which proves that the request's final state is in the audit log (see proto/INTERFACES.md, Proof files). `countersign audit check` verifies it offline.", content: {application/json: {schema: {$ref: "#/components/schemas/Receipt"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

  /Api/v1/{organizationId}/Keys/{pool}/Resume:
    parameters:
      - {$ref: "#/components/parameters/organizationId"}
      - {name: pool, in: path, required: true, schema: {type: string}}
    post:
      tags: [Administration]
      operationId: resumeKeys
      summary: "Let every signer in a pool retry its HSM login once, after the PIN was corrected"
      responses:
        "202": {description: "The command is recorded.", content: {application/json: {schema: {$ref: "#/components/schemas/KeysResumed"}}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/TryLater"}

components:
  securitySchemes:
    session:
      type: apiKey
      in: cookie
      name: countersign
      description: "The session cookie of a signed-in user. Over TLS, its name is __Host-countersign. Calls that change data also require the X-CSRF-Token header, with the `csrfToken` value from GET Me."
    token:
      type: http
      scheme: bearer
      description: "An API token. A trusted build system appends a colon and its own API token. Alternatively, the OpenID Connect identity token of a build that a signing policy trusts. Errors for identity tokens have the codes identity.*."

  parameters:
    organizationId: {name: organizationId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    requestId: {name: requestId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    entityId: {name: entityId, in: path, required: true, schema: {$ref: "#/components/schemas/Id"}}
    ifMatch: {name: If-Match, in: header, schema: {type: string}, description: "The ETag from your last read. It prevents overwriting a change that was made since then."}
    idempotencyKey: {name: Idempotency-Key, in: header, schema: {type: string}, description: "Repeating a submission with the same key returns the same signing request. The same key with a different body returns 422."}
    waitSeconds: {name: waitSeconds, in: query, schema: {type: integer, minimum: 0, maximum: 25, default: 0}, description: "Long polling: the gateway responds when the request changes, or after this many seconds."}

  responses:
    BadRequest: {description: "The input is invalid. `errors` names the field.", content: &problem {application/json: {schema: {$ref: "#/components/schemas/Problem"}}, application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}}
    Unauthorized: {description: "Valid credentials are missing.", headers: {WWW-Authenticate: {required: true, schema: {type: string, const: Bearer}}}, content: *problem}
    Forbidden: {description: "The entity does not exist, or the token, link or code does not permit this action.", content: *problem}
    NotFound: {description: "The route does not exist.", content: *problem}
    WrongMethod: {description: "The route does not support this method.", headers: {Allow: {required: true, schema: {type: string}}}, content: *problem}
    Changed: {description: "The entity was changed after you read it. `changes` lists who changed what.", content: *problem}
    Conflict: {description: "The current state does not allow this action. For example, the link was used, the approver has already decided, or the item was superseded, voided, expired or changed. `code` gives the cause.", content: *problem}
    Gone: {description: "The approval period has ended, or the artifact was deleted after its retention period.", content: *problem}
    TooLarge: {description: "The request exceeds the gateway's size limit.", content: *problem}
    OutOfRange: {description: "The chunk does not continue the upload. `Range` shows which bytes the gateway has received.", content: *problem}
    BadRange: {description: "The requested range is outside the artifact.", headers: {Content-Range: {required: true, schema: {type: string, pattern: "^bytes [*]/[0-9]+$"}}}, content: *problem}
    OtherBody: {description: "This Idempotency-Key was already used for a different submission.", content: *problem}
    TooMany: {description: "The caller has exceeded the rate limit for this minute.", headers: {Retry-After: {required: true, schema: {type: string, pattern: "^[0-9]+$"}}}, content: *problem}
    TryLater: {description: "The service is temporarily unavailable, and the call may not have taken effect. Retry it.", headers: {Retry-After: {required: true, schema: {type: string, pattern: "^[0-9]+$"}}}, content: *problem}
    NoRoom: {description: "The artifact store is full (`disk.full`). The submission was not accepted.", headers: {Retry-After: {required: true, schema: {type: string, pattern: "^[0-9]+$"}}}, content: *problem}

  schemas:
    Id: {type: string, pattern: "^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$"}
    Sha256: {type: string, pattern: "^[0-9a-f]{64}$"}
    Time: {type: string, pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]+)?Z$"}
    Base64: {type: string, pattern: "^[A-Za-z0-9+/]*=*$"}
    Link: {type: string, pattern: "^https?://"}
    PublicStatus: {enum: [InProgress, WaitingForApproval, Completed, Failed, Denied, Canceled]}
    WorkflowStatus:
      enum: [Submitted, RetrievingArtifact, WaitingForApproval, QueuedForMalwareScanning, ScanningForMalware, QueuedForProcessing, Processing, Completed, ProcessingFailed,
             MalwareScanFailed, MalwareDetected, ArtifactRetrievalFailed, Denied, Canceled]

    Problem:
      description: "An RFC 9457 problem document, with additional fields for older clients."
      type: object
      required: [type, title, status, detail, error, message, traceId]
      properties:
        type: {type: string, const: about:blank}
        title: {type: string, minLength: 1}
        status: {type: integer, minimum: 400, maximum: 599}
        detail: {type: string, minLength: 1, description: "A human-readable message that explains what failed and what to do."}
        error: {type: string, description: "A copy of `detail`."}
        message: {type: string, description: "A copy of `detail`."}
        traceId: {$ref: "#/components/schemas/Id"}
        code: {type: string, pattern: "^[a-z0-9_.]+$", description: "A stable, machine-readable error code."}
        errors: {type: object, minProperties: 1, additionalProperties: {type: array, minItems: 1, items: {type: string}}}
        changes: {$ref: "#/components/schemas/Changes", description: "The changes made since the revision in If-Match."}
        validationResult:
          type: object
          description: "The messages that the GitHub action prints."
          required: [errors]
          properties:
            errors: {type: array, minItems: 1, items: {type: object, required: [error, howToFix], properties: {error: {type: string}, howToFix: {type: string}}, additionalProperties: false}}
          additionalProperties: false
        passkey: {$ref: "#/components/schemas/PasskeyPrompt", description: "Present if the call can be repeated with a passkey assertion."}
        triesLeft: {type: integer, minimum: 0, maximum: 4, description: "The number of attempts left after an incorrect code."}
        signingRequestId: {$ref: "#/components/schemas/Id", description: "Present in the 503 response to a fast request or hash request that was accepted but is not signed yet. The request's status shows what it is waiting for."}
        organizations:
          type: array
          description: "The organizations to choose from, if the e-mail address and password match accounts in several."
          items:
            type: object
            required: [organizationId]
            properties:
              organizationId: {$ref: "#/components/schemas/Id"}
              organizationName: {type: string}
            additionalProperties: false
      additionalProperties: false

    Roles:
      type: array
      items: {enum: [global-administrator, certificate-administrator, user-administrator, project-administrator, global-reader, operator]}
    Session:
      type: object
      required: [sessionId, openedAt, seenAt, endsAt, openedWith, strong, current]
      properties:
        sessionId: {$ref: "#/components/schemas/Id"}
        openedAt: {$ref: "#/components/schemas/Time"}
        seenAt: {$ref: "#/components/schemas/Time"}
        endsAt: {$ref: "#/components/schemas/Time", description: "The latest time at which the session expires."}
        openedWith: {type: array, minItems: 1, items: {enum: [password, totp, recovery-code, identity-provider, passkey]}}
        strong: {type: boolean, description: "True if the sign-in used a factor that cannot be obtained or reset through the user's mailbox. Only such a session counts as a factor in addition to an e-mail code."}
        current: {type: boolean, description: "True for the session that made this call."}
        address: {type: string}
        agent: {type: string}
      additionalProperties: false
    SessionList:
      type: object
      required: [sessions]
      properties:
        sessions: {type: array, items: {$ref: "#/components/schemas/Session"}}
      additionalProperties: false
    SignupOptions:
      type: object
      required: [firstRun, registration]
      properties:
        firstRun: {type: boolean, description: "The installation has no organization yet."}
        registration: {type: boolean, description: "Self-registration is available."}
      additionalProperties: false
    SignupLink:
      type: object
      required: [firstRun, expiresAt]
      properties:
        firstRun: {type: boolean}
        address: {type: string, description: "The address that a registration link confirms."}
        expiresAt: {$ref: "#/components/schemas/Time"}
      additionalProperties: false
    NewOrganization:
      type: object
      required: [organizationId, pending]
      properties:
        organizationId: {$ref: "#/components/schemas/Id"}
        pending: {type: boolean}
        invitedUntil: {$ref: "#/components/schemas/Time", description: "Absent if no invitation was sent."}
      additionalProperties: false
    FirstInvitation:
      type: object
      required: [invitedUntil]
      properties:
        invitedUntil: {$ref: "#/components/schemas/Time"}
      additionalProperties: false
    OrganizationList:
      type: object
      required: [organizations]
      properties:
        organizations:
          type: array
          items:
            type: object
            required: [organizationId, organizationSlug, organizationName, createdAt, awaitsAdministrator]
            properties:
              organizationId: {$ref: "#/components/schemas/Id"}
              organizationSlug: {type: string}
              organizationName: {type: string}
              createdAt: {$ref: "#/components/schemas/Time"}
              awaitsAdministrator: {type: boolean, description: "The only user has not accepted an invitation yet."}
            additionalProperties: false
      additionalProperties: false
    Memberships:
      type: object
      required: [organizations, addressConfirmed]
      properties:
        addressConfirmed: {type: boolean}
        organizations:
          type: array
          items:
            type: object
            required: [organizationId]
            properties:
              organizationId: {$ref: "#/components/schemas/Id"}
              organizationName: {type: string}
            additionalProperties: false
      additionalProperties: false
    PasskeyPrompt:
      description: "The input for the browser's WebAuthn call. Binary values are base64url text without padding."
      type: object
      required: [challenge, relyingParty, credentialIds]
      properties:
        challenge: {type: string}
        relyingParty: {type: string}
        credentialIds: {type: array, items: {type: string}}
      additionalProperties: false
    PasskeyResponse:
      description: "The result of the browser's WebAuthn call, with user verification. All values are base64url text without padding."
      type: object
      required: [challenge, credentialId, authenticatorData, clientDataJson]
      properties:
        challenge: {type: string, description: "The challenge of the prompt."}
        credentialId: {type: string}
        authenticatorData: {type: string}
        clientDataJson: {type: string}
        signature: {type: string, description: "Assertions only."}
        userHandle: {type: string, description: "Assertions only."}
        publicKey: {type: string, description: "Registrations only: the SubjectPublicKeyInfo from `getPublicKey()`."}
    Passkey:
      type: object
      required: [passkeyId, name, createdAt, origin, fingerprint]
      properties:
        passkeyId: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        createdAt: {$ref: "#/components/schemas/Time"}
        origin: {type: string, description: "The site at which the passkey works."}
        fingerprint: {type: string, pattern: "^[0-9a-f]{32}$", description: "What `countersign policy sign` shows for this passkey."}
      additionalProperties: false
    PasskeyList:
      type: object
      required: [passkeys]
      properties:
        passkeys: {type: array, items: {$ref: "#/components/schemas/Passkey"}}
        origin: {type: string, description: "The site at which passkeys can be registered."}
        unavailable: {type: string, description: "In place of `origin`: why the installation's URL does not allow passkeys."}
      additionalProperties: false
    PasskeyAdded:
      type: object
      required: [passkey, me]
      properties:
        passkey: {$ref: "#/components/schemas/Passkey"}
        me: {$ref: "#/components/schemas/Me"}
      additionalProperties: false
    Me:
      type: object
      required: [userId, slug, isCi, roles, organizationId]
      properties:
        userId: {$ref: "#/components/schemas/Id"}
        slug: {type: string}
        name: {type: string}
        email: {type: string}
        isCi: {type: boolean}
        roles: {type: array, items: {type: string}}
        organizationId: {$ref: "#/components/schemas/Id"}
        organizationName: {type: string}
        instanceAdministrator: {type: boolean, description: "Present in the session of a user who may list and create organizations."}
        session: {$ref: "#/components/schemas/Session"}
        twoFactorRequired: {type: boolean, description: "True if the organization requires two-factor authentication. A session that is not strong can then only enroll a second factor; other calls get 403 `session.two_factor_required`."}
        csrfToken: {type: string, description: "The value for the X-CSRF-Token header, which every call that changes data requires."}
        token:
          type: object
          required: [tokenId, name]
          properties:
            tokenId: {$ref: "#/components/schemas/Id"}
            name: {type: string}
            expiresAt: {$ref: "#/components/schemas/Time"}
          additionalProperties: false
        settings: {$ref: "#/components/schemas/Settings"}
        account:
          type: object
          required: [password, secondFactor, recoveryCodesLeft, identities]
          properties:
            password: {type: boolean}
            secondFactor: {type: boolean, description: "True if the account has an authenticator app or a passkey."}
            authenticator: {type: boolean, description: "True if the account has an authenticator app."}
            passkeys: {type: integer, minimum: 0}
            recoveryCodesLeft: {type: integer, minimum: 0, maximum: 10}
            identities: {type: integer, minimum: 0}
          additionalProperties: false
      additionalProperties: false
    Settings:
      description: "A user's personal settings."
      type: object
      properties:
        timeZone: {type: string, maxLength: 64, pattern: "^[A-Za-z0-9_+/-]*$", description: "A time zone, such as Europe/Vienna. Defaults to the browser's time zone."}
        mails: {$ref: "#/components/schemas/Mails"}
        policyMails: {type: object, maxProperties: 200, additionalProperties: {$ref: "#/components/schemas/Mails"}, description: "Overrides of `mails` for individual signing policies, by policy ID."}
        awayFrom: {$ref: "#/components/schemas/Time"}
        awayUntil: {$ref: "#/components/schemas/Time"}
        substituteId: {$ref: "#/components/schemas/Id", description: "Another approver of the user's signing policies, who is asked during the user's absence. The user still gets approval e-mails if the substitute is not an approver of the policy, or if the user's approval is needed to reach the quorum."}
      additionalProperties: false
    Mails: {enum: [all, needed, none], description: "Which e-mails the user receives. `needed`: only e-mails that require action. `none`: only the codes that a signing policy requires."}
    AuthenticatorSecret:
      type: object
      required: [secret, uri]
      properties:
        secret: {type: string, pattern: "^[A-Z2-7]{32}$"}
        uri: {type: string, pattern: "^otpauth://totp/"}
      additionalProperties: false
    AuthenticatorAdded:
      type: object
      required: [recoveryCodes, me]
      properties:
        recoveryCodes: {type: array, minItems: 10, maxItems: 10, items: {type: string, pattern: "^[0-9A-Z]{4}-[0-9A-Z]{4}$"}}
        me: {$ref: "#/components/schemas/Me"}
      additionalProperties: false
    AccountLink:
      type: object
      required: [invitation, expiresAt, secondFactor]
      properties:
        invitation: {type: boolean, description: "True for an administrator's invitation, false for a password reset."}
        organizationId: {$ref: "#/components/schemas/Id"}
        expiresAt: {$ref: "#/components/schemas/Time"}
        secondFactor: {type: boolean, description: "True if sign-in will require a code from the authenticator app."}
        name: {type: string}
        address: {type: string}
      additionalProperties: false
    User:
      type: object
      required: [userId, slug, isCi, disabled, forgotten, roles]
      properties:
        revision: {type: integer, minimum: 1}
        userId: {$ref: "#/components/schemas/Id"}
        slug: {type: string}
        name: {type: string}
        email: {type: string}
        isCi: {type: boolean}
        responsible: {type: string}
        disabled: {type: boolean}
        forgotten: {type: boolean}
        roles: {type: array, items: {type: string}}
        invitedUntil: {$ref: "#/components/schemas/Time", description: "When the user's pending invitation link expires."}
        secondFactor: {type: boolean, description: "Whether the user has two-factor authentication. Absent for CI users and erased users."}
        lastSignInAt: {$ref: "#/components/schemas/Time", description: "When the user last signed in. Absent if no sign-in is recorded."}
      additionalProperties: false
    UserList:
      type: object
      required: [users]
      properties:
        users: {type: array, items: {$ref: "#/components/schemas/User"}}
      additionalProperties: false
    Invited:
      type: object
      required: [invitedUntil]
      properties:
        invitedUntil: {$ref: "#/components/schemas/Time"}
      additionalProperties: false
    Pending:
      type: object
      required: [pending]
      properties:
        pending: {const: true}
        draftId: {$ref: "#/components/schemas/Id", description: "The draft that is waiting for administrators' signatures. See Drafts/{draftId}."}
        signaturesMissing: {type: integer, minimum: 1}
      additionalProperties: false
    Token:
      type: object
      required: [tokenId, name, userId, revoked]
      properties:
        tokenId: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        userId: {$ref: "#/components/schemas/Id"}
        revoked: {type: boolean}
        expiresAt: {$ref: "#/components/schemas/Time"}
        lastUsedAt: {$ref: "#/components/schemas/Time", description: "When the API token was last used, accurate to the minute."}
        formerUntil: {$ref: "#/components/schemas/Time", description: "After a rotation, when the previous secret expires."}
        policies: {type: array, items: {type: string}}
        networks: {type: array, items: {type: string}}
      additionalProperties: false
    TokenList:
      type: object
      required: [tokens]
      properties:
        tokens: {type: array, items: {$ref: "#/components/schemas/Token"}}
      additionalProperties: false
    NewToken:
      type: object
      required: [tokenId, name, userId, token, pending]
      properties:
        tokenId: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        userId: {$ref: "#/components/schemas/Id"}
        token: {type: string, pattern: "^cst_"}
        pending: {type: boolean}
      additionalProperties: false

    GroupWords:
      type: object
      properties:
        slug: {type: string, maxLength: 100}
        name: {type: string}
        members: {type: array, maxItems: 256, items: {type: string}}
      additionalProperties: false
    Group:
      type: object
      required: [id, revision, slug, name, members]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        members: {type: array, maxItems: 256, items: {type: string}}
      additionalProperties: false
    GroupList:
      type: object
      required: [groups]
      properties:
        groups: {type: array, items: {$ref: "#/components/schemas/Group"}}
      additionalProperties: false
    CertificateWords:
      type: object
      properties:
        slug: {type: string, maxLength: 100}
        name: {type: string}
        pool: {type: string, maxLength: 100}
        key: {type: string}
        chain: {type: string, description: "The certificate and its issuers, in PEM format."}
        purpose: {enum: [test, release]}
        minimumApprovals: {type: integer, minimum: 0, maximum: 36500, description: "The fewest approvals that a signing policy with this certificate, or with its successor, may require. If omitted, it is 0. A value above an existing policy is rejected with `policy.below_minimum`."}
        successor: {type: string, description: "The certificate that replaces this one. Signing policies that name this certificate sign with the successor."}
        takesOver: {type: string, description: "When the successor takes over, such as 2027-01-31T10:00:00Z. If omitted, it takes over immediately."}
        revoked: {type: string, description: "The time as of which the CA revoked the certificate. Countersign no longer signs with it."}
        revocationReason: {type: string, maxLength: 200, description: "The reason for the revocation. Required with `revoked`."}
      additionalProperties: false
    SigningCertificate:
      type: object
      required: [id, revision, slug, name, key, chain]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        pool: {type: string, maxLength: 100}
        key: {type: string}
        chain: {type: string, description: "The certificate and its issuers, in PEM format."}
        purpose: {enum: [test, release]}
        minimumApprovals: {type: integer, minimum: 0, maximum: 36500, description: "The fewest approvals that a signing policy with this certificate, or with its successor, may require. If omitted, it is 0. A value above an existing policy is rejected with `policy.below_minimum`."}
        successor: {type: string, description: "The certificate that replaces this one. Signing policies that name this certificate sign with the successor."}
        takesOver: {type: string, description: "When the successor takes over, such as 2027-01-31T10:00:00Z. If omitted, it takes over immediately."}
        revoked: {type: string, description: "The time as of which the CA revoked the certificate. Countersign no longer signs with it."}
        revocationReason: {type: string, maxLength: 200, description: "The reason for the revocation. Required with `revoked`."}
        details: {$ref: "#/components/schemas/CertificateDetails"}
      additionalProperties: false
    CertificateList:
      type: object
      required: [certificates]
      properties:
        certificates: {type: array, items: {$ref: "#/components/schemas/SigningCertificate"}}
      additionalProperties: false
    ProjectWords:
      type: object
      properties:
        slug: {type: string, maxLength: 100}
        name: {type: string}
        description: {type: string}
        repository: {type: string}
        readers: {type: array, maxItems: 256, items: {type: string}}
        configurators: {type: array, maxItems: 256, items: {type: string}}
      additionalProperties: false
    Project:
      type: object
      required: [id, revision, slug, name, readers, configurators]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        description: {type: string}
        repository: {type: string}
        readers: {type: array, maxItems: 256, items: {type: string}}
        configurators: {type: array, maxItems: 256, items: {type: string}}
      additionalProperties: false
    ArtifactConfigurationWords:
      type: object
      properties:
        project: {type: string, description: "The project's slug. It cannot be changed."}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        xml: {type: string, maxLength: 49152}
        default: {type: boolean}
      additionalProperties: false
    ArtifactConfiguration:
      type: object
      required: [id, revision, project, slug, name, xml, default]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        project: {type: string, description: "The project's slug. It cannot be changed."}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        xml: {type: string, maxLength: 49152}
        default: {type: boolean}
      additionalProperties: false
    ArtifactConfigurationList:
      type: object
      required: [artifactConfigurations]
      properties:
        artifactConfigurations: {type: array, items: {$ref: "#/components/schemas/ArtifactConfiguration"}}
      additionalProperties: false
    SigningPolicyWords:
      type: object
      properties:
        project: {type: string, description: "The project's slug. It cannot be changed."}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        certificate: {type: string}
        quorum: {type: integer, minimum: 0, maximum: 36500}
        approvers: {type: array, maxItems: 256, items: {type: string}}
        submitters: {type: array, maxItems: 256, items: {type: string}}
        trustedBuilds: {type: array, maxItems: 256, items: {type: string, maxLength: 1000}, description: "For example: user=ci issuer=https://gitlab.com repository=acme/hello branch=main. Optional parts: repository-id=, environment=, event= (comma-separated names), workflow=, protected=true."}
        buildSystems: {type: array, maxItems: 256, items: {type: string}, description: "CI users that can verify the origin by appending their API token to the submitter's."}
        assurance: {enum: [none, session, email-token, session+email-token, passkey]}
        hashes: {type: boolean}
        approvalTime: {type: string, description: "How long approvers have to decide, such as 30m, 24h or 7d."}
        signingTime: {type: string, description: "How long an approval is valid for signing, such as 30m, 24h or 7d."}
        retentionDays: {type: integer, minimum: 0, maximum: 36500}
        signaturesPerHour: {type: integer, minimum: 0, maximum: 36500}
        revokesOlder: {type: boolean}
      additionalProperties: false
    SigningPolicy:
      type: object
      required: [id, revision, project, slug, name, certificate, quorum, approvers, submitters, hashes, revokesOlder]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        project: {type: string, description: "The project's slug. It cannot be changed."}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        certificate: {type: string}
        quorum: {type: integer, minimum: 0, maximum: 36500}
        approvers: {type: array, maxItems: 256, items: {type: string}}
        submitters: {type: array, maxItems: 256, items: {type: string}}
        trustedBuilds: {type: array, maxItems: 256, items: {type: string, maxLength: 1000}, description: "For example: user=ci issuer=https://gitlab.com repository=acme/hello branch=main. Optional parts: repository-id=, environment=, event= (comma-separated names), workflow=, protected=true."}
        buildSystems: {type: array, maxItems: 256, items: {type: string}, description: "CI users that can verify the origin by appending their API token to the submitter's."}
        assurance: {enum: [none, session, email-token, session+email-token, passkey]}
        hashes: {type: boolean}
        approvalTime: {type: string, description: "How long approvers have to decide, such as 30m, 24h or 7d."}
        signingTime: {type: string, description: "How long an approval is valid for signing, such as 30m, 24h or 7d."}
        retentionDays: {type: integer, minimum: 0, maximum: 36500}
        signaturesPerHour: {type: integer, minimum: 0, maximum: 36500}
        revokesOlder: {type: boolean}
        signaturesMissing: {type: integer, minimum: 0, description: "The number of administrators' signatures that the signing policy still needs before it takes effect."}
      additionalProperties: false
    WebhookWords:
      type: object
      properties:
        slug: {type: string, maxLength: 100}
        name: {type: string}
        url: {type: string}
        authorization: {type: string, writeOnly: true}
        secret: {type: string, writeOnly: true}
        statuses: {type: array, items: {enum: [Completed, Failed, Denied, Canceled]}}
        projects: {type: array, maxItems: 256, items: {type: string}}
        disabled: {type: boolean}
      additionalProperties: false
    Webhook:
      type: object
      required: [id, revision, slug, name, url, statuses, projects, disabled]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        url: {type: string, description: "Global administrators get the full URL. Other users get its scheme and host, followed by `/[hidden]`. Sending that form back leaves the URL unchanged."}
        statuses: {type: array, items: {enum: [Completed, Failed, Denied, Canceled]}}
        projects: {type: array, maxItems: 256, items: {type: string}}
        disabled: {type: boolean}
      additionalProperties: false
    WebhookList:
      type: object
      required: [webhooks]
      properties:
        webhooks: {type: array, items: {$ref: "#/components/schemas/Webhook"}}
      additionalProperties: false
    OrganizationWords:
      type: object
      properties:
        slug: {type: string, maxLength: 100}
        name: {type: string}
        contact: {type: string}
        timeZone: {type: string, description: "A time zone, such as Europe/Vienna."}
        largestFile: {type: string, description: "The maximum artifact size, such as 500M or 4G."}
        requireTwoFactor: {type: boolean}
        requestsPerDay: {type: integer, minimum: 0}
        retentionDays: {type: integer, minimum: 0, maximum: 36500}
      additionalProperties: false
    Organization:
      type: object
      required: [id, revision, slug, name]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        revision: {type: integer, minimum: 1}
        slug: {type: string, maxLength: 100}
        name: {type: string}
        contact: {type: string}
        timeZone: {type: string, description: "A time zone, such as Europe/Vienna."}
        largestFile: {type: string, description: "The maximum artifact size, such as 500M or 4G."}
        requireTwoFactor: {type: boolean}
        requestsPerDay: {type: integer, minimum: 0}
        retentionDays: {type: integer, minimum: 0, maximum: 36500}
      additionalProperties: false
    CertificateProtection:
      type: object
      description: "The key's protection level and the effective minimum for signing policies. A policy below it is rejected with `policy.below_minimum`. Absent if the trust registry has no minimum key policy for the key or its pool."
      required: [level, spkiSha256, minimumApprovals, keyMinimumApprovals, minimumAssurance, hashesAllowed, administratorSignatures, signaturesPerHour, enrolledAdministrators]
      properties:
        level: {enum: [standard, protected]}
        spkiSha256: {$ref: "#/components/schemas/Sha256"}
        minimumApprovals: {type: integer, minimum: 0, description: "The highest of the minimums of the key, the certificate and its predecessors."}
        keyMinimumApprovals: {type: integer, minimum: 0, description: "The minimum in the trust registry, which only the root key can change."}
        inheritedFrom: {type: string, description: "The slug of the predecessor that sets `minimumApprovals`, if one does."}
        minimumAssurance: {enum: [none, session, email-token, session+email-token, passkey]}
        hashesAllowed: {type: boolean, description: "False if the key forbids hashes, or if an approval is required."}
        administratorSignatures: {type: integer, minimum: 0, description: "How many administrators must sign each change of a signing policy."}
        signaturesPerHour: {type: integer, minimum: 0, description: "The key's hourly limit. 0 means no limit."}
        enrolledAdministrators: {type: integer, minimum: 0, description: "How many administrators have a key in the trust registry for this organization."}
      additionalProperties: false
    CertificateDetails:
      type: object
      required: [subject, issuer, serialNumber, notBefore, notAfter, sha256, sha1, keyType, usedBy]
      properties:
        subject: {type: string}
        issuer: {type: string}
        serialNumber: {type: string}
        notBefore: {$ref: "#/components/schemas/Time"}
        notAfter: {$ref: "#/components/schemas/Time"}
        sha256: {$ref: "#/components/schemas/Sha256"}
        sha1: {type: string, description: "The SHA-1 fingerprint, which Windows calls the thumbprint."}
        keyType: {type: string, description: "The key algorithm, such as RSA-3072."}
        problem: {type: string, description: "The reason why the certificate cannot sign now."}
        protection: {$ref: "#/components/schemas/CertificateProtection"}
        chain: {$ref: "#/components/schemas/CertificateChain"}
        successorWarning: {type: string, description: "Present if the successor has another subject. Auto-updaters and MSIX packages may then refuse updates."}
        keyAlert: {type: string, description: "Present if the certificate can sign, but an operator should assign its key. Since before the upgrade, the key has been shared with another organization or used through a second signer pool."}
        usedBy:
          type: array
          items:
            type: object
            required: [project, signingPolicy]
            properties:
              project: {type: string}
              signingPolicy: {type: string}
            additionalProperties: false
      additionalProperties: false
    Activity:
      type: object
      required: [changes]
      properties:
        next: {type: string, description: "The cursor of the next page. Absent on the last page."}
        changes: {$ref: "#/components/schemas/Changes"}
      additionalProperties: false
    ChangedFields:
      type: array
      items:
        type: object
        required: [field]
        properties:
          field: {type: string}
          before: {type: string}
          after: {type: string}
        additionalProperties: false
    AuditLogStatus:
      type: object
      required: [status]
      properties:
        status: {enum: [Verified, Invalid, Unavailable, NotConfigured], description: "The other fields are present only for `Verified`."}
        entries: {type: integer, description: "The number of entries that the checkpoint covers."}
        newestEntryAt: {type: string, format: date-time, description: "The time of the newest entry. It is absent if the log is empty."}
        checkpoint: {type: string, description: "The signed checkpoint, as the auditor serves it."}
      additionalProperties: false
    AuditEvents:
      type: object
      required: [events]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/AuditEvent"}}
        next: {type: string, description: "The cursor of the next page. It is absent on the last page."}
        logUnavailable: {type: boolean, description: "True if `log=true` was given and the audit log could not be searched."}
      additionalProperties: false
    AuditEvent:
      type: object
      required: [eventId, at, type, action, count]
      properties:
        eventId: {type: string, description: "The ID of the signed event."}
        at: {$ref: "#/components/schemas/Time"}
        type: {enum: [changes, sign-ins, accounts, keys, requests, decisions, downloads]}
        action: {type: string, description: "What happened, such as `sign-in.failed`. Later versions may add actions."}
        count: {type: integer, minimum: 1, description: "How often it happened. Repeated actions share one entry."}
        lastAt: {$ref: "#/components/schemas/Time", description: "The last occurrence, if there was more than one."}
        by: {$ref: "#/components/schemas/AuditUser", description: "The authenticated user who acted."}
        user: {$ref: "#/components/schemas/AuditUser", description: "The user whose account the entry concerns."}
        with: {type: string, description: "The name of the API token that was used, or `session`."}
        from: {type: string, description: "The client's IP address, until the user's personal data is erased."}
        detail: {type: string, description: "The authentication factors, the downloaded file, or an error code."}
        request:
          type: object
          required: [signingRequestId, status]
          properties:
            signingRequestId: {$ref: "#/components/schemas/Id"}
            status: {type: string, description: "The current status."}
            fileName: {type: string, description: "Absent for a hash request."}
            project: {type: string}
            signingPolicy: {type: string}
          additionalProperties: false
        key:
          type: object
          required: [keyId, label]
          properties:
            keyId: {$ref: "#/components/schemas/Id"}
            label: {type: string}
            type: {type: string}
            subject: {type: string}
          additionalProperties: false
        change: {$ref: "#/components/schemas/Change"}
        leaf: {type: integer, minimum: 0, description: "With `log=true`, the event's index in the audit log once it is logged."}
      additionalProperties: false
    AuditUser:
      type: object
      required: [userId, name]
      properties:
        userId: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        slug: {type: string}
        isCi: {type: boolean}
      additionalProperties: false
    Changes:
      type: array
      items: {$ref: "#/components/schemas/Change"}
    Change:
      type: object
      required: [kind, id, slug, revision, change, at, fields]
      properties:
        kind: {type: string, description: "The kind of entity, as named in the routes."}
        id: {$ref: "#/components/schemas/Id"}
        slug: {type: string}
        project: {type: string, description: "The project, if the entity belongs to one."}
        revision: {type: integer, minimum: 1}
        change: {enum: [made, changed, removed]}
        at: {$ref: "#/components/schemas/Time"}
        by:
          type: object
          required: [userId, name]
          properties:
            userId: {$ref: "#/components/schemas/Id"}
            name: {type: string}
            slug: {type: string}
            isCi: {type: boolean}
          additionalProperties: false
        with: {type: string, description: "The name of the API token that made the change, or `session`."}
        from: {type: string, description: "The client's IP address, for as long as it is retained."}
        fields: {$ref: "#/components/schemas/ChangedFields"}
        signedBy: {type: array, items: {type: string}, description: "The administrators who signed the change with their administrator keys."}
        leaf: {type: integer, minimum: 0, description: "The index of the change in the audit log."}
      additionalProperties: false
    Trial:
      type: object
      required: [requests, otherwise]
      properties:
        requests: {type: integer, minimum: 0, maximum: 50, description: "The number of signing requests that reached a decision."}
        otherwise:
          type: array
          items:
            type: object
            required: [signingRequestId, was, wouldBe]
            properties:
              signingRequestId: {$ref: "#/components/schemas/Id"}
              fileName: {type: string}
              was: {enum: [signed, denied, waits, refused]}
              wouldBe: {enum: [signed, denied, waits, refused]}
            additionalProperties: false
      additionalProperties: false
    SignerPoolList:
      type: object
      required: [signerPools]
      properties:
        signerPools:
          type: array
          items:
            type: object
            required: [name, importKeys]
            properties:
              name: {type: string}
              importKeys: {type: array, items: {type: string}, description: "The X25519 public keys of the pool's key daemons, in base64. Encrypt a PFX file to all of them."}
            additionalProperties: false
      additionalProperties: false
    CertificateChain:
      type: array
      description: "The signing certificate, followed by its issuers."
      items:
        type: object
        required: [subject, issuer, notAfter, sha256]
        properties:
          subject: {type: string}
          issuer: {type: string}
          notAfter: {$ref: "#/components/schemas/Time"}
          sha256: {$ref: "#/components/schemas/Sha256"}
        additionalProperties: false
    PoolKeyWords:
      type: object
      required: [label]
      properties:
        pool: {type: string, description: "The signer pool. Defaults to `default`."}
        label: {type: string, maxLength: 100, description: "The HSM key label, which certificates use to refer to the key. Each organization has its own labels."}
        type: {enum: [rsa-3072, rsa-4096, ec-p256, ec-p384], default: rsa-3072}
        subject: {type: string, maxLength: 1000, description: "The certificate's subject, such as CN=Example,O=Example Org,C=AT. If omitted, the label is used as the common name."}
        selfSigned: {type: boolean, description: "Also creates a self-signed certificate for testing. Systems trust it only if they are configured to."}
        existing: {type: boolean, description: "Creates only a CSR, for a key that the organization already owns. Any other label fails with `keys.missing`."}
        validDays: {type: integer, minimum: 1, maximum: 3650, description: "The validity of the self-signed certificate in days. Defaults to 365."}
        encryptedPfx: {type: string, description: "Imports the key from a PFX (PKCS #12) file instead of generating it. The file and its password are encrypted to the pool's `importKeys` and encoded in base64. The manual's page on keys and certificates specifies the format."}
        certificateName: {type: string, description: "The name of the certificate that the key is for. Clients use it to finish the setup later."}
        purpose: {enum: [test, release], description: "The purpose of the certificate that the key is for."}
        renews: {type: string, description: "The SHA-256 fingerprint of the certificate that is being renewed."}
      additionalProperties: false
    PoolKey:
      type: object
      required: [keyId, pool, label, type, state, askedAt]
      properties:
        keyId: {$ref: "#/components/schemas/Id"}
        pool: {type: string}
        label: {type: string}
        type: {type: string}
        subject: {type: string}
        state: {enum: [asked, made, failed]}
        askedAt: {$ref: "#/components/schemas/Time"}
        failure:
          description: "The reason why key generation failed. In the state `asked`, what it is waiting for."
          type: object
          required: [code, message]
          properties:
            code: {type: string}
            message: {type: string}
          additionalProperties: false
        request: {type: string, description: "The certificate signing request (CSR) for the CA, in PEM format."}
        certificate: {type: string, description: "The self-signed certificate, or the certificates of an imported PFX file, in PEM format."}
        imported: {type: boolean, description: "True if the key comes from a PFX file."}
        certificateName: {type: string, description: "The name of the certificate that the key is for. Clients use it to finish the setup later."}
        purpose: {enum: [test, release], description: "The purpose of the certificate that the key is for."}
        renews: {type: string, description: "The SHA-256 fingerprint of the certificate that is being renewed."}
        signed: {type: string, description: "`request`, `certificate` and `spkiSha256` as signed by the key daemon, in base64. Present only when you get a single key. `countersign certificates csr` verifies this value, so it does not need to trust the gateway."}
        spkiSha256: {$ref: "#/components/schemas/Sha256"}
      additionalProperties: false
    PoolKeyList:
      type: object
      required: [keys]
      properties:
        keys: {type: array, items: {$ref: "#/components/schemas/PoolKey"}}
      additionalProperties: false
    TestDelivery:
      type: object
      required: [deliveryId]
      properties:
        deliveryId: {$ref: "#/components/schemas/Id"}
      additionalProperties: false
    FailingWebhooks:
      type: object
      required: [webhooks]
      properties:
        webhooks:
          type: array
          items:
            type: object
            required: [webhookId, at]
            properties:
              webhookId: {$ref: "#/components/schemas/Id"}
              at: {$ref: "#/components/schemas/Time"}
              answer: {type: integer, description: "The HTTP status of the response."}
            additionalProperties: false
      additionalProperties: false
    DeliveryList:
      type: object
      required: [deliveries]
      properties:
        deliveries:
          type: array
          items:
            type: object
            required: [deliveryId, signingRequestId, status, state, attempts, at]
            properties:
              deliveryId: {$ref: "#/components/schemas/Id"}
              signingRequestId: {$ref: "#/components/schemas/Id"}
              status: {enum: [Completed, Failed, Denied, Canceled, Test]}
              state: {enum: [waiting, delivered, failed]}
              attempts: {type: integer, minimum: 0}
              at: {$ref: "#/components/schemas/Time", description: "The time of the last delivery attempt, or else the time when the signing request finished."}
              nextAt: {$ref: "#/components/schemas/Time"}
              answer: {type: integer, description: "The HTTP status of the response."}
              detail: {type: string, description: "The reason for the failure, or the beginning of the response body."}
            additionalProperties: false
      additionalProperties: false
    DraftList:
      type: object
      required: [drafts]
      properties:
        drafts:
          type: array
          items:
            type: object
            required: [draftId, preparedBy, preparedAt, signaturesMissing, entities, outdated]
            properties:
              draftId: {$ref: "#/components/schemas/Id"}
              preparedBy:
                type: object
                required: [userId, name]
                properties:
                  userId: {$ref: "#/components/schemas/Id"}
                  name: {type: string}
                  slug: {type: string}
                  isCi: {type: boolean}
                additionalProperties: false
              preparedAt: {$ref: "#/components/schemas/Time"}
              signaturesMissing: {type: integer, minimum: 0}
              outdated: {type: boolean, description: "True if the draft has expired or the same entities have changed since it was prepared. It must be prepared again."}
              entities:
                type: array
                items:
                  type: object
                  required: [kind, id, slug, revision, fields]
                  properties:
                    kind: {type: string, description: "The kind of entity, as named in the routes."}
                    id: {$ref: "#/components/schemas/Id"}
                    slug: {type: string}
                    project: {type: string, description: "The project's slug."}
                    revision: {type: integer, minimum: 1}
                    fields: {$ref: "#/components/schemas/ChangedFields"}
                  additionalProperties: false
            additionalProperties: false
      additionalProperties: false
    ProjectList:
      type: object
      required: [projects, largestFile]
      properties:
        largestFile: {type: integer, minimum: 1, description: "The maximum artifact size in bytes."}
        projects:
          type: array
          items:
            type: object
            required: [projectId, projectSlug, projectName, mayConfigure, artifactConfigurations]
            properties:
              mayConfigure: {type: boolean, description: "True if the caller may edit the project's artifact configurations."}
              projectId: {$ref: "#/components/schemas/Id"}
              projectSlug: {type: string}
              projectName: {type: string}
              description: {type: string}
              repository: {type: string}
              artifactConfigurations:
                type: array
                items:
                  type: object
                  required: [artifactConfigurationId, artifactConfigurationSlug, artifactConfigurationName, isDefault]
                  properties:
                    artifactConfigurationId: {$ref: "#/components/schemas/Id"}
                    artifactConfigurationSlug: {type: string}
                    artifactConfigurationName: {type: string}
                    isDefault: {type: boolean}
                    element: {type: string, description: "The required file type, as an element name of the artifact configuration, such as pe-file."}
                    fileName: {type: string, description: "A pattern that the file name must match."}
                    multifileUpload: {type: boolean, description: "True if users may select several files. The web application packs them into one ZIP archive, `bundle.zip`."}
                    parameters:
                      type: array
                      items:
                        type: object
                        required: [name, required]
                        properties:
                          name: {type: string}
                          required: {type: boolean}
                          defaultValue: {type: string}
                        additionalProperties: false
                  additionalProperties: false
            additionalProperties: false
      additionalProperties: false
    PolicyList:
      type: object
      required: [signingPolicies]
      properties:
        publicUrl: {type: string, description: "The URL at which clients reach the gateway. It is also the audience of CI identity tokens."}
        signingPolicies:
          type: array
          items:
            type: object
            required: [signingPolicyId, signingPolicySlug, signingPolicyName, projectSlug, quorum, approvers, submitters, assurance, hashesAllowed, maySubmit, mayDecide, approvalSeconds]
            properties:
              signingPolicyId: {$ref: "#/components/schemas/Id"}
              signingPolicySlug: {type: string}
              signingPolicyName: {type: string}
              projectSlug: {type: string}
              quorum: {type: integer, minimum: 0, description: "The number of approvals that a signing request requires."}
              approvers:
                type: array
                items:
                  type: object
                  required: [userId, name]
                  properties:
                    userId: {$ref: "#/components/schemas/Id"}
                    name: {type: string}
                    slug: {type: string}
                    isCi: {type: boolean}
                  additionalProperties: false
              submitters:
                type: array
                items:
                  type: object
                  required: [userId, name, slug]
                  properties:
                    isCi: {type: boolean}
                    userId: {$ref: "#/components/schemas/Id"}
                    name: {type: string}
                    slug: {type: string}
                  additionalProperties: false
              assurance: {enum: [none, session, email-token, session+email-token, passkey], description: "The minimum authentication that an approval requires."}
              hashesAllowed: {type: boolean}
              maySubmit: {type: boolean}
              mayDecide: {type: boolean, description: "True if the caller is an approver. Approvers can never decide on their own requests."}
              approvalSeconds: {type: integer, minimum: 0, description: "How long approvers have to decide, in seconds."}
              certificate:
                type: object
                required: [slug, name, purpose]
                properties:
                  slug: {type: string}
                  name: {type: string}
                  purpose: {type: string}
                  revoked: {$ref: "#/components/schemas/Time", description: "The time as of which the CA revoked the certificate. Countersign no longer signs with it."}
                additionalProperties: false
              frozen: {$ref: "#/components/schemas/Frozen", description: "Present while the signing policy, its project, its key or the organization is frozen. New submissions are rejected."}
            additionalProperties: false
      additionalProperties: false

    Submission:
      type: object
      required: [Artifact]
      properties:
        ProjectSlug: {type: string}
        SigningPolicySlug: {type: string}
        ArtifactConfigurationSlug: {type: string, description: "If absent or empty, the project's default artifact configuration is used."}
        SigningPolicyId: {$ref: "#/components/schemas/Id"}
        ArtifactConfigurationId: {$ref: "#/components/schemas/Id"}
        Artifact: {type: string, contentMediaType: application/octet-stream, description: "The file to sign. Its file name is preserved."}
        Description: {type: string, maxLength: 16384}
        IsFastSigningRequest: {enum: ["true", "false", ""]}
        CancellationTimeoutInSeconds: {type: string, pattern: "^[0-9]+$", description: "The signing request is canceled if it has not finished after this many seconds. With 0, only the signing policy's time limits apply."}
        Origin.BuildData.BuildSettingsFile: {type: string, contentMediaType: application/octet-stream, description: "The build's configuration file, in any encoding, up to 4 MB."}
      patternProperties:
        "^Origin[.]": {type: string, description: "Origin data, such as Origin.RepositoryData.CommitId."}
        "^Parameters[.]": {type: string, description: "User-defined parameters. Parameters[name] is equivalent."}

    Upload:
      type: object
      required: [received, complete]
      properties:
        received: {type: integer, minimum: 0, description: "The number of bytes received."}
        complete: {type: boolean}
      additionalProperties: false
    Submitted:
      type: object
      required: [signingRequestId, status, workflowStatus, webLink]
      properties:
        signingRequestId: {$ref: "#/components/schemas/Id"}
        status: {$ref: "#/components/schemas/PublicStatus"}
        workflowStatus: {$ref: "#/components/schemas/WorkflowStatus"}
        webLink: {$ref: "#/components/schemas/Link"}
        uploadLink: {$ref: "#/components/schemas/Link", description: "For SubmitWithoutArtifact, the URL to upload the artifact to."}
      additionalProperties: false

    Repeat:
      type: object
      required: [found]
      properties:
        found: {type: boolean}
        unknown: {type: boolean, description: "True if the gateway cannot check because the database is unavailable. Submit anyway, but use a new key, because this one may belong to a failed request."}
        current: {type: boolean, description: "False if the same submission would now have a different result. That is the case if this request failed or was denied or canceled, if its signed artifact was deleted, or if the signing policy, certificate or artifact configuration has changed."}
        signingRequestId: {$ref: "#/components/schemas/Id"}
        status: {$ref: "#/components/schemas/PublicStatus"}
        workflowStatus: {$ref: "#/components/schemas/WorkflowStatus"}
        isFinalStatus: {type: boolean}
        webLink: {$ref: "#/components/schemas/Link"}
      additionalProperties: false

    HashPayload:
      type: object
      required: [SignatureAlgorithm, Base64EncodedHash]
      properties:
        SignatureAlgorithm: {enum: [RsaPkcs1, RsaPss, Ecdsa]}
        RsaHashAlgorithm: {type: string, description: "The OID of the hash algorithm, required for RSA: 2.16.840.1.101.3.4.2.1 (SHA-256), .2 (SHA-384) or .3 (SHA-512)."}
        EcdsaSignatureFormat: {enum: [Ieee, Asn1]}
        Base64EncodedHash: {$ref: "#/components/schemas/Base64"}
        Metadata:
          type: object
          properties:
            Tool: {description: "The program that requests the signature. It is stored with the request and in the audit log if it consists of 1 to 64 letters, digits and `._+-`. SignHash stores no other metadata field."}
    SignedHash:
      description: "The payload with the signature added, under both field names that clients read."
      allOf:
        - {$ref: "#/components/schemas/HashPayload"}
        - type: object
          required: [Signature, signature, signingRequestId]
          properties:
            Signature: {$ref: "#/components/schemas/Base64"}
            signature: {$ref: "#/components/schemas/Base64"}
            signingRequestId: {$ref: "#/components/schemas/Id"}

    Status:
      type: object
      required: [status, workflowStatus, isFinalStatus, webLink, hasArtifactBeenDownloadedBySignPathInCaseOfArtifactRetrieval]
      properties:
        status: {$ref: "#/components/schemas/PublicStatus"}
        workflowStatus: {$ref: "#/components/schemas/WorkflowStatus"}
        isFinalStatus: {type: boolean}
        webLink: {$ref: "#/components/schemas/Link"}
        hasArtifactBeenDownloadedBySignPathInCaseOfArtifactRetrieval: {type: boolean}
      additionalProperties: false

    Request:
      description: "A signing request. Until the scheduler has processed it, only the ID and the fields of `Status` are present. Artifact links are absent, never null, until the artifact is available."
      type: object
      required: [status, workflowStatus, isFinalStatus, webLink, hasArtifactBeenDownloadedBySignPathInCaseOfArtifactRetrieval, signingRequestId]
      properties:
        status: {$ref: "#/components/schemas/PublicStatus"}
        workflowStatus: {$ref: "#/components/schemas/WorkflowStatus"}
        isFinalStatus: {type: boolean}
        webLink: {$ref: "#/components/schemas/Link"}
        hasArtifactBeenDownloadedBySignPathInCaseOfArtifactRetrieval: {type: boolean}
        signingRequestId: {$ref: "#/components/schemas/Id"}
        description: {type: string}
        projectId: {$ref: "#/components/schemas/Id"}
        projectSlug: {type: string}
        projectName: {type: string}
        signingPolicyId: {$ref: "#/components/schemas/Id"}
        signingPolicySlug: {type: string}
        signingPolicyName: {type: string}
        artifactConfigurationId: {$ref: "#/components/schemas/Id"}
        artifactConfigurationSlug: {type: string}
        artifactConfigurationName: {type: string}
        unsignedArtifactLink: {$ref: "#/components/schemas/Link"}
        signedArtifactLink: {$ref: "#/components/schemas/Link"}
        origin: {$ref: "#/components/schemas/Origin"}
        parameters: {$ref: "#/components/schemas/Parameters"}
        tool: {type: string, description: "For a hash request, the program that requested it, as stated by the submitter (`Metadata.Tool`)."}
        submitter: {$ref: "#/components/schemas/Submitter"}
        approvals: {$ref: "#/components/schemas/Approvals"}
        submittedAt: {$ref: "#/components/schemas/Time"}
        decideUntil: {$ref: "#/components/schemas/Time", description: "The approval deadline. Present while the request is pending approval."}
        finishedAt: {$ref: "#/components/schemas/Time"}
        afterRevocation: {const: true, description: "True if the request was signed at or after the currently known revocation time of its certificate."}
        canceledBy: {$ref: "#/components/schemas/Person"}
        fileName: {$ref: "#/components/schemas/FileName"}
        size: {type: integer, minimum: 0, description: "The artifact's size in bytes."}
        sha256: {$ref: "#/components/schemas/Sha256"}
        signingCertificate:
          description: The certificate that signed a completed request. Absent if it has been replaced since.
          type: object
          required: [subject, sha1]
          properties:
            subject: {type: string}
            sha1: {type: string, description: The thumbprint that Windows shows.}
          additionalProperties: false
        signedFile:
          type: object
          required: [size, sha256]
          properties:
            size: {type: integer, minimum: 0}
            sha256: {$ref: "#/components/schemas/Sha256"}
          additionalProperties: false
        keptUntil: {$ref: "#/components/schemas/Time", description: "When the request's files are deleted."}
        actions: {type: array, items: {enum: [approve, deny, cancel, resend]}, description: "The actions that the caller can currently perform on the request."}
        existingSigners: {$ref: "#/components/schemas/ExistingSigners"}
        warnings: {$ref: "#/components/schemas/Warnings"}
        warningsOmitted: {$ref: "#/components/schemas/WarningsOmitted"}
        failure: {$ref: "#/components/schemas/Failure"}
        waiting: {$ref: "#/components/schemas/Waiting"}
        queue: {$ref: "#/components/schemas/Queue"}
        frozen: {$ref: "#/components/schemas/Frozen"}
      additionalProperties: false

    Origin:
      type: object
      required: [buildData, repositoryData]
      properties:
        verifiedBy: {type: string, description: "The party that verified the origin. Verification does not cover the build settings file. If absent, the origin is only the submitter's claim."}
        buildData:
          type: object
          properties:
            url: {type: string}
            environment: {type: string}
            buildSettingsFile:
              type: object
              required: [downloadLink, fileName]
              properties:
                downloadLink: {$ref: "#/components/schemas/Link"}
                fileName: {type: string}
              additionalProperties: false
          additionalProperties: false
        repositoryData:
          type: object
          properties:
            url: {type: string}
            branchName: {type: string}
            commitId: {type: string}
            sourceControlManagementType: {type: string}
          additionalProperties: false
      additionalProperties: false
    Parameters: {type: object, additionalProperties: {type: string}}
    Approvals:
      type: object
      required: [required, given, denied]
      properties:
        required: {type: integer, minimum: 0}
        given:
          type: array
          items:
            type: object
            required: [approverId, name, decision, at]
            properties:
              approverId: {$ref: "#/components/schemas/Id"}
              name: {type: string}
              slug: {type: string}
              isCi: {type: boolean}
              comment: {type: string}
              decision: {enum: [approve, deny]}
              at: {$ref: "#/components/schemas/Time"}
            additionalProperties: false
        denied: {type: boolean}
        asked:
          description: "The approvers who can currently decide."
          type: array
          items:
            type: object
            required: [userId, name]
            properties:
              userId: {$ref: "#/components/schemas/Id"}
              name: {type: string}
              slug: {type: string}
              isCi: {type: boolean}
              awayUntil: {$ref: "#/components/schemas/Time", description: "The end of the approver's absence. A substitute is asked until then. Omitted in lists."}
            additionalProperties: false
      additionalProperties: false
    Person:
      type: object
      required: [userId, name]
      properties:
        userId: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        slug: {type: string, description: "Identifies the user. Show it next to the name, because users can change their names."}
        isCi: {type: boolean}
      additionalProperties: false
    Submitter:
      type: object
      required: [userId, name, isCi]
      properties:
        userId: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        slug: {type: string, description: "Identifies the user. Show it next to the name, because users can change their names."}
        isCi: {type: boolean}
      additionalProperties: false
    Failure:
      description: "The reason why the signing request ended without a signature."
      type: object
      required: [code, message, details]
      properties:
        code: {type: string}
        message: {type: string}
        details: {type: array, items: {type: string}}
      additionalProperties: false
    Waiting:
      description: "What blocks the signing request, such as an unavailable timestamp authority or an approver who cannot be reached by e-mail (code mail.refused)."
      type: object
      required: [code, message]
      properties:
        code: {type: string}
        message: {type: string}
        since: {$ref: "#/components/schemas/Time"}
      additionalProperties: false
    Frozen:
      description: "The freeze that blocks the signing request. The request continues when the freeze is lifted, unless it expires first."
      type: object
      required: [kind, by, reason]
      properties:
        kind: {enum: [key, policy, project, organization, token]}
        by: {type: string}
        reason: {type: string}
      additionalProperties: false
    Queue:
      type: object
      required: [position, etaSeconds]
      properties:
        position: {type: integer, minimum: 1, description: "The request's position in the queue of its signer pool and lane, where 1 is next. Projects take turns."}
        etaSeconds: {type: [integer, "null"], minimum: 0, description: "The estimated wait, based on the project's throughput in this lane during the last hour. Null if fewer than three requests finished in that time."}
      additionalProperties: false

    FileName: {type: string, description: "The submitted file name, without directories. It can contain any character except control characters. Downloads use the same name."}

    RequestList:
      type: object
      required: [signingRequests]
      properties:
        signingRequests:
          type: array
          maxItems: 100
          items:
            type: object
            required: [signingRequestId, status, workflowStatus, isFinalStatus, submittedAt, webLink]
            properties:
              signingRequestId: {$ref: "#/components/schemas/Id"}
              status: {$ref: "#/components/schemas/PublicStatus"}
              workflowStatus: {$ref: "#/components/schemas/WorkflowStatus"}
              isFinalStatus: {type: boolean}
              submittedAt: {$ref: "#/components/schemas/Time"}
              decideUntil: {$ref: "#/components/schemas/Time", description: "The approval deadline. Present while the request is pending approval."}
              finishedAt: {$ref: "#/components/schemas/Time"}
              afterRevocation: {const: true, description: "True if the request was signed at or after the currently known revocation time of its certificate."}
              canceledBy: {$ref: "#/components/schemas/Person"}
              submitter: {$ref: "#/components/schemas/Submitter"}
              approvals: {$ref: "#/components/schemas/Approvals"}
              size: {type: integer, minimum: 0, description: "The artifact's size in bytes."}
              sha256: {$ref: "#/components/schemas/Sha256"}
              signedSha256: {$ref: "#/components/schemas/Sha256", description: "The SHA-256 of the signed artifact."}
              certificateSlug: {type: string, description: "The certificate that signed the request."}
              certificateName: {type: string}
              description: {type: string, description: "Present in the results of a text search (`q`)."}
              frozen: {$ref: "#/components/schemas/Frozen", description: "Present in the list of blocked requests (`stuck`)."}
              webLink: {$ref: "#/components/schemas/Link"}
              projectId: {$ref: "#/components/schemas/Id"}
              projectSlug: {type: string}
              projectName: {type: string}
              signingPolicyId: {$ref: "#/components/schemas/Id"}
              signingPolicySlug: {type: string}
              signingPolicyName: {type: string}
              fileName: {$ref: "#/components/schemas/FileName"}
              failure: {$ref: "#/components/schemas/Failure"}
              waiting: {$ref: "#/components/schemas/Waiting"}
            additionalProperties: false
        next: {type: string, description: "The cursor of the next page. Absent on the last page."}
        indexing: {const: true, description: "Present if a text search may have missed requests, because those from before an upgrade are still being indexed."}
      additionalProperties: false

    Dashboard:
      type: object
      required: [pendingApprovals, expiringCertificates]
      properties:
        pendingApprovals: {type: integer, minimum: 0, description: "The number of requests that wait for any approver."}
        expiringCertificates:
          type: array
          description: "Certificates that expire within 60 days or have expired recently. Callers who may not view the configuration get only those of their signing policies."
          items:
            type: object
            required: [certificateSlug, certificateName, notAfter, hasSuccessor]
            properties:
              certificateSlug: {type: string}
              certificateName: {type: string}
              notAfter: {$ref: "#/components/schemas/Time"}
              hasSuccessor: {type: boolean}
            additionalProperties: false
        statistics:
          type: object
          description: "Figures of the requests that finished in the period. They lag by a few seconds. Absent if the caller may read the requests of no signing policy, or if the database is not migrated."
          required: [complete, days, timeToApproval, certificates]
          properties:
            complete: {type: boolean, description: "False while requests from before an upgrade are still being counted."}
            days:
              type: array
              description: "One entry for each UTC day, oldest first. The last is today."
              items:
                type: object
                required: [date, completed, failed, denied, canceled]
                properties:
                  date: {type: string, pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}$"}
                  completed: {type: integer, minimum: 0}
                  failed: {type: integer, minimum: 0}
                  denied: {type: integer, minimum: 0}
                  canceled: {type: integer, minimum: 0, description: "Includes expired requests."}
                additionalProperties: false
            timeToApproval:
              type: object
              description: "The time from submission to the last required approval."
              required: [requests, buckets]
              properties:
                requests: {type: integer, minimum: 0}
                averageSeconds: {type: integer, minimum: 0}
                buckets:
                  type: array
                  items:
                    type: object
                    required: [requests]
                    properties:
                      upToSeconds: {type: integer, description: "Absent in the last bucket, which has no limit."}
                      requests: {type: integer, minimum: 0}
                    additionalProperties: false
              additionalProperties: false
            certificates:
              type: array
              items:
                type: object
                required: [certificateSlug, certificateName, completed]
                properties:
                  certificateSlug: {type: string}
                  certificateName: {type: string}
                  completed: {type: integer, minimum: 1, description: "The number of signed requests. A request with several files counts once."}
                additionalProperties: false
          additionalProperties: false
        setup:
          type: object
          description: "The completed steps of the set-up checklist. Present if the caller may view the configuration."
          required: [certificate, users, project, signingPolicy, ci, signature]
          properties:
            certificate: {type: boolean}
            users: {type: boolean, description: "At least two people are enabled."}
            project: {type: boolean}
            signingPolicy: {type: boolean, description: "A signing policy is in force."}
            ci: {type: boolean, description: "A CI user can submit, with an API token or as a trusted build."}
            signature: {type: boolean}
          additionalProperties: false
      additionalProperties: false

    Comment:
      type: object
      properties:
        comment: {type: string, maxLength: 16384, description: "At most 16384 bytes."}
        reason: {type: string, maxLength: 16384, description: "An alias of `comment`."}
    Vote:
      type: object
      properties:
        comment: {type: string, maxLength: 16384, description: "At most 16384 bytes."}
        reason: {type: string, maxLength: 16384, description: "An alias of `comment`."}
        token: {type: string, description: "The token from the link in the approval e-mail. Required if the signing policy requires the e-mail code."}
        code: {type: string, description: "The code from the approval e-mail that matches this decision."}
        passkey: {$ref: "#/components/schemas/PasskeyResponse", description: "Required to approve if the policy's assurance is `passkey`. The 403 response `decision.passkey_required` carries its prompt."}
    Nothing: {type: object, additionalProperties: false}
    Recorded:
      type: object
      required: [recorded]
      properties:
        recorded: {const: true}
      additionalProperties: false
    Decided:
      type: object
      required: [signingRequestId, decision, status]
      properties:
        signingRequestId: {$ref: "#/components/schemas/Id"}
        decision: {enum: [approve, deny]}
        status: {$ref: "#/components/schemas/PublicStatus"}
      additionalProperties: false
    CodeMeaning:
      type: object
      required: [codeMeaning]
      properties:
        codeMeaning: {enum: [approve, deny]}
      additionalProperties: false

    Preview:
      type: object
      required: [signingRequestId, invitation, state, items, requester, origin, parameters, submittedAt, expiresAt, approver, decisions]
      properties:
        signingRequestId: {$ref: "#/components/schemas/Id"}
        invitation: {enum: [open, used, voided, superseded, decided]}
        state: {$ref: "#/components/schemas/PublicStatus"}
        webLink: {$ref: "#/components/schemas/Link", description: "The page where a signed-in approver can decide."}
        organization: {$ref: "#/components/schemas/Named"}
        project: {$ref: "#/components/schemas/Slugged"}
        signingPolicy:
          type: object
          required: [slug, name, quorum]
          properties:
            slug: {type: string}
            name: {type: string}
            quorum: {type: integer, minimum: 1}
            assurance: {enum: [none, session, email-token, session+email-token, passkey], description: "The minimum authentication that an approval requires."}
          additionalProperties: false
        artifact:
          type: object
          required: [fileName, size, sha256]
          properties:
            fileName: {type: string}
            size: {type: integer, minimum: 0}
            sha256: {$ref: "#/components/schemas/Sha256"}
          additionalProperties: false
        items: {type: array, items: {$ref: "#/components/schemas/Item"}}
        found: {$ref: "#/components/schemas/Found"}
        inside: {$ref: "#/components/schemas/Inside"}
        warnings: {$ref: "#/components/schemas/Warnings"}
        warningsOmitted: {$ref: "#/components/schemas/WarningsOmitted"}
        certificate: {$ref: "#/components/schemas/Certificate"}
        lastSigned: {$ref: "#/components/schemas/LastSigned"}
        requester:
          type: object
          required: [name, isCi]
          properties:
            userId: {$ref: "#/components/schemas/Id"}
            slug: {type: string}
            name: {type: string}
            isCi: {type: boolean}
          additionalProperties: false
        description: {type: string}
        origin: {$ref: "#/components/schemas/Origin"}
        parameters: {$ref: "#/components/schemas/Parameters"}
        submittedAt: {$ref: "#/components/schemas/Time"}
        expiresAt: {$ref: "#/components/schemas/Time"}
        approver: {$ref: "#/components/schemas/Named"}
        passkeyStatus: {enum: [ready, missing, pending], description: "Present if approving requires a passkey. With `missing` the approver has none, and with `pending` the signing policy does not list it yet."}
        decisions:
          type: array
          items:
            type: object
            required: [name, decision, at]
            properties:
              slug: {type: string}
              isCi: {type: boolean}
              name: {type: string}
              decision: {enum: [approve, deny]}
              at: {$ref: "#/components/schemas/Time"}
              comment: {type: string}
            additionalProperties: false
      additionalProperties: false
    Certificate:
      type: object
      required: [name, subject, issuer, serialNumber, notAfter, sha256, keyType]
      properties:
        name: {type: string}
        subject: {type: string}
        issuer: {type: string}
        serialNumber: {type: string}
        notAfter: {$ref: "#/components/schemas/Time"}
        sha256: {$ref: "#/components/schemas/Sha256"}
        keyType: {type: string}
        revoked: {$ref: "#/components/schemas/Time", description: "The time as of which the CA revoked the certificate."}
        revocationReason: {type: string}
      additionalProperties: false
    Contents:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Item"}, description: "The artifact, followed by the files in it, most important first."}
        found: {$ref: "#/components/schemas/Found"}
        inside: {$ref: "#/components/schemas/Inside"}
        warnings: {$ref: "#/components/schemas/Warnings"}
        warningsOmitted: {$ref: "#/components/schemas/WarningsOmitted"}
        certificate: {$ref: "#/components/schemas/Certificate"}
        lastSigned: {$ref: "#/components/schemas/LastSigned"}
      additionalProperties: false
    Warnings:
      description: "Problems that the inspection of the artifact found and that do not stop the request. Approvals cover them. Absent if there are none."
      type: array
      maxItems: 50
      items:
        type: object
        required: [code, path, message]
        properties:
          code: {type: string, description: "A stable code, such as `pe.appended_zip`. Later versions may add codes."}
          path: {type: string, description: "The file that the warning is about."}
          message: {type: string}
        additionalProperties: false
    WarningsOmitted: {type: integer, minimum: 1, description: "The number of further warnings that are not listed."}
    Found: {type: integer, minimum: 0, description: "The number of files that match the query. Absent in an overview."}
    FileGroup:
      description: "What happens to a file in the artifact. It is signed; or it is already signed, as the artifact configuration requires; or signing adds it (a detached signature); or it is an archive that is repacked because a file in it changes; or it is a list of hashes, such as a wheel's RECORD, that signing updates; it stays unchanged."
      enum: [signed, verified, added, repacked, updated, kept]
    FileChange:
      description: "How the file changed since the previous release (`lastSigned`). Version numbers in paths are ignored. Absent if there is no previous release."
      enum: [new, changed, same]
    FileCounts:
      description: "The most frequent values, at most eight."
      type: array
      maxItems: 8
      items:
        type: object
        required: [name, files]
        properties:
          name: {type: string}
          files: {type: integer, minimum: 1}
        additionalProperties: false
    Inside:
      description: "Statistics about the files in the artifact. Absent if the artifact contains no other files."
      type: object
      required: [files, groups]
      properties:
        files: {type: integer, minimum: 1}
        appendedSignatures: {type: integer, minimum: 1, description: Signatures that these files get in addition to their first.}
        unlistedFiles: {type: integer, minimum: 1, description: "How many of the files are only counted, because the artifact has very many. They stay unchanged, are in no group, and are not compared or searched."}
        groups:
          description: "The groups that contain files."
          type: array
          items:
            type: object
            required: [group, files, withRemarks, folders, kinds]
            properties:
              group: {$ref: "#/components/schemas/FileGroup"}
              files: {type: integer, minimum: 1}
              withRemarks: {type: integer, minimum: 0}
              new: {type: integer, minimum: 0}
              changed: {type: integer, minimum: 0}
              same: {type: integer, minimum: 0}
              folders: {$ref: "#/components/schemas/FileCounts", description: "File counts by folder, such as `bin/`. The name is empty for files at the top level."}
              kinds: {$ref: "#/components/schemas/FileCounts", description: "File counts by extension, such as `dll`. The name is empty for files without an extension."}
              signers: {$ref: "#/components/schemas/FileCounts", description: "The signers of the existing signatures that were verified."}
            additionalProperties: false
        removed:
          description: "Files of the previous release that this artifact does not contain."
          type: object
          required: [files, paths]
          properties:
            files: {type: integer, minimum: 0}
            paths: {type: array, maxItems: 20, items: {type: string}}
          additionalProperties: false
        companyName: {type: string, description: "The company name in the version information of nearly all files to be signed."}
        productName: {type: string}
      additionalProperties: false
    LastSigned:
      description: "The previous release: the most recent earlier signed artifact with the same artifact configuration, a certificate of the same purpose, and the same name apart from numbers. An artifact with another name counts only if it has the same product name or, for archives, a file in common. Requests under the same signing policy are preferred. Every caller gets the same release; it is absent if the caller may not view it."
      type: object
      required: [signingRequestId, webLink, fileName, size, signedAt, origin, items, submitter]
      properties:
        signingRequestId: {$ref: "#/components/schemas/Id"}
        webLink: {$ref: "#/components/schemas/Link"}
        fileName: {$ref: "#/components/schemas/FileName"}
        size: {type: integer, minimum: 0}
        signedAt: {$ref: "#/components/schemas/Time"}
        submitter: {$ref: "#/components/schemas/Person"}
        origin: {$ref: "#/components/schemas/Origin"}
        items: {type: array, maxItems: 1, items: {$ref: "#/components/schemas/Item"}, description: "The artifact itself. `inside` shows what changed in it."}
        certificate: {$ref: "#/components/schemas/Certificate"}
      additionalProperties: false
    Named: {type: object, required: [name], properties: {name: {type: string}}, additionalProperties: false}
    Slugged: {type: object, required: [slug, name], properties: {slug: {type: string}, name: {type: string}}, additionalProperties: false}
    Item:
      description: "The artifact itself, or a file in it."
      type: object
      required: [path, version, existingSigners]
      properties:
        path: {type: string}
        size: {type: integer, minimum: 0, description: "Absent for files that signing adds."}
        sha256: {$ref: "#/components/schemas/Sha256", description: "Absent for files that signing adds."}
        version: {type: object, additionalProperties: {type: string}}
        machine: {type: string}
        existingSigners: {$ref: "#/components/schemas/ExistingSigners"}
        willBeSigned:
          type: object
          required: [directive, hashAlgorithm, certificate, append]
          properties:
            directive: {type: string}
            hashAlgorithm: {type: string}
            certificate: {type: string}
            append: {type: boolean}
            description: {type: string}
            descriptionUrl: {type: string}
          additionalProperties: false
        appendedSignatures:
          description: "Further signatures that the file gets after the one in `willBeSigned`, in order."
          type: array
          items:
            type: object
            required: [directive, hashAlgorithm, certificate, append]
            properties:
              directive: {type: string}
              hashAlgorithm: {type: string}
              certificate: {type: string}
              append: {type: boolean}
              description: {type: string}
              descriptionUrl: {type: string}
            additionalProperties: false
        existingSignatures: {type: string, description: "What happens to the file's existing signatures. Absent if it has none."}
        group: {$ref: "#/components/schemas/FileGroup", description: "Present for files inside the artifact."}
        change: {$ref: "#/components/schemas/FileChange"}
        before:
          description: "For a changed file, its details in the previous release."
          type: object
          required: [path, version]
          properties:
            path: {type: string}
            size: {type: integer, minimum: 0}
            sha256: {$ref: "#/components/schemas/Sha256"}
            version: {type: object, additionalProperties: {type: string}}
          additionalProperties: false
        remarks:
          description: |
            Findings that deserve an approver's attention. `signatureReplaced`: another party's signature will be replaced. `otherCompany`,
            `otherProduct`: nearly all other files name a different company or product. `firstSignature`: the file was unsigned in the previous
            release. `noLongerSigned`: the file was signed in the previous release.
          type: array
          items: {enum: [signatureReplaced, otherCompany, otherProduct, firstSignature, noLongerSigned]}
      additionalProperties: false

    ExistingSigners:
      description: "The signers of the signatures that the file had when it was submitted."
      type: array
      items:
        type: object
        required: [subject, issuer, valid, detail]
        properties:
          subject: {type: string}
          issuer: {type: string}
          valid: {type: boolean, description: "True if the signature is intact. This does not mean that the signer is trusted."}
          trust:
            description: "Absent if trust was not evaluated, as in requests from older versions."
            enum: [trusted, notTrusted, broken]
          root: {type: string, description: "The trusted root of the certificate chain."}
          hashAlgorithm: {enum: [sha1, sha256, sha384, sha512]}
          timestamp: {$ref: "#/components/schemas/Time"}
          timestampedBy: {type: string, description: "Absent if the signature has no valid timestamp."}
          detail: {type: string, description: "The reason why the signature is invalid or untrusted, or why its timestamp is not valid."}
        additionalProperties: false

    SigningPolicies:
      type: object
      required: [signingPolicies]
      properties:
        signingPolicies:
          type: array
          items:
            type: object
            required: [signingPolicyId, signingPolicySlug, projectSlug, keyType, keySizeInBits, certificateBytes, publicKeyBytes]
            properties:
              signingPolicyId: {$ref: "#/components/schemas/Id"}
              signingPolicySlug: {type: string}
              projectSlug: {type: string}
              keyType: {enum: [Rsa, Ecdsa]}
              keySizeInBits: {type: integer, minimum: 1}
              rsaParameters:
                type: object
                required: [publicExponent, modulus]
                properties:
                  publicExponent: {$ref: "#/components/schemas/Base64"}
                  modulus: {$ref: "#/components/schemas/Base64"}
                additionalProperties: false
              certificateBytes: {$ref: "#/components/schemas/Base64"}
              issuerCertificates: {type: array, items: {$ref: "#/components/schemas/Base64"}, description: "The rest of the certificate chain, starting with the certificate's issuer."}
              publicKeyBytes: {$ref: "#/components/schemas/Base64", description: "The certificate's subjectPublicKey: an RSAPublicKey (RFC 8017) or an elliptic curve point."}
            additionalProperties: false
      additionalProperties: false

    Configuration:
      type: object
      required: [environment, entities]
      properties:
        environment: {type: string}
        entities:
          type: array
          items:
            type: object
            required: [kind, id, slug, revision, deleted, body]
            properties:
              kind: {type: integer, description: "A value of cs.config.EntityKind."}
              id: {$ref: "#/components/schemas/Id"}
              slug: {type: string}
              revision: {type: integer, minimum: 1}
              deleted: {type: boolean}
              body: {$ref: "#/components/schemas/Base64"}
              signaturesMissing: {type: integer, minimum: 1, description: "The number of administrators' signatures that the signing policy still needs before it takes effect."}
              signedRevision: {type: integer, minimum: 0, description: "The last revision of a signing policy that was signed with an administrator key, or 0 if there is none."}
              signedBody: {$ref: "#/components/schemas/Base64", description: "The body of `signedRevision`, if that is not the newest revision."}
            additionalProperties: false
      additionalProperties: false
    ConfigurationChange:
      type: object
      properties:
        changes:
          type: array
          maxItems: 2000
          items:
            type: object
            required: [kind, id, revision, body]
            properties:
              kind: {type: integer, description: "A value of cs.config.EntityKind."}
              id: {$ref: "#/components/schemas/Id"}
              revision: {type: integer, minimum: 1, description: "The entity's current revision plus one."}
              deleted: {type: boolean}
              body: {$ref: "#/components/schemas/Base64", description: "The serialized message for this kind of entity. Signatures cover exactly these bytes. The gateway encrypts the `url` of a webhook."}
              signatures: {$ref: "#/components/schemas/Signatures"}
        people:
          type: array
          maxItems: 2000
          items:
            type: object
            required: [userId, name, email]
            properties:
              userId: {$ref: "#/components/schemas/Id"}
              name: {type: string}
              email: {type: string}
    Applied:
      type: object
      required: [applied, pending]
      properties:
        pending: {type: boolean, description: "True in a 202 response, when the changes are waiting for Kafka. GET Configuration returns them once they take effect."}
        applied:
          type: array
          items:
            type: object
            required: [id, revision]
            properties:
              id: {$ref: "#/components/schemas/Id"}
              revision: {type: integer, minimum: 1}
            additionalProperties: false
      additionalProperties: false
    Signatures:
      description: "Signatures made with administrator keys."
      type: array
      maxItems: 8
      items:
        type: object
        required: [keyId, sig]
        properties:
          keyId: {type: string}
          sig: {$ref: "#/components/schemas/Base64"}

    Freeze:
      type: object
      required: [id, kind, target, name, by, reason, frozen, revision, signaturesToThaw, body]
      properties:
        id: {$ref: "#/components/schemas/Id"}
        kind: {enum: [key, policy, project, organization, token]}
        target: {type: string}
        name: {type: string}
        certificates: {type: array, items: {type: string}, description: "For a key, the slugs of all certificates that use it, including `name`."}
        by: {type: string, description: "The user who last set or lifted the freeze."}
        reason: {type: string}
        frozen: {type: boolean}
        revision: {type: integer, minimum: 1}
        signaturesToThaw: {type: integer, minimum: 0}
        body: {$ref: "#/components/schemas/Base64"}
      additionalProperties: false
    FileVerification:
      type: object
      required: [verdict, reason, message, sha256]
      properties:
        verdict: {type: string, enum: [signed, unknown, unsigned, modified, signedElsewhere, inconclusive]}
        reason:
          type: string
          enum: [sha256, digestAndSignature, detachedSignature, noMatch, submittedFile, sameContent, contentChanged, signatureAreaChanged, otherSignature, notInspected, recordsMissing, indexing]
        message: {type: string, description: "The reason in full sentences."}
        sha256: {$ref: "#/components/schemas/Sha256"}
        file:
          type: object
          description: "The request's file that matches."
          required: [role, inner]
          properties:
            path: {type: string}
            inner: {type: boolean, description: "True for a file inside the artifact."}
            role: {type: string, enum: [embeddedSignature, detachedSignature, container, signatureFile, unchanged], description: "What the request does with the file. A `container` has no signature of its own, but holds signed files."}
            sha256: {$ref: "#/components/schemas/Sha256"}
            signedSha256: {$ref: "#/components/schemas/Sha256"}
        signingRequest: {$ref: "#/components/schemas/RequestList/properties/signingRequests/items"}
        origin: {$ref: "#/components/schemas/Origin"}
        certificate:
          type: object
          description: "The certificate that signed. Present only if the verdict is `signed` or `modified`."
          required: [slug, name, subject, issuer, serialNumber, sha256, sha1]
          properties:
            slug: {type: string}
            name: {type: string}
            purpose: {type: string}
            subject: {type: string}
            issuer: {type: string}
            serialNumber: {type: string}
            sha256: {$ref: "#/components/schemas/Sha256"}
            sha1: {type: string}
            revokedAt: {$ref: "#/components/schemas/Time"}
    Proof:
      type: object
      required: [format, kind, request, checkpoint, leaves, blobs, registries]
      properties:
        format: {const: countersign-proof/v1}
        kind: {const: request}
        request: {$ref: "#/components/schemas/Id"}
        checkpoint: {type: string}
        leaves:
          type: array
          items:
            type: object
            required: [index, entry, proof]
            properties:
              index: {type: integer, minimum: 0}
              entry: {type: string}
              proof: {type: array, items: {type: string}}
        blobs: {type: array, items: {type: string}}
        registries: {type: array, items: {type: string}}
    Receipt:
      type: object
      required: [format, kind, request, checkpoint, leaves, blobs, registries]
      properties:
        format: {type: string, const: countersign-proof/v1}
        kind: {type: string, const: receipt}
        request: {$ref: "#/components/schemas/Id"}
        checkpoint: {type: string}
        leaves:
          type: array
          minItems: 1
          maxItems: 1
          items:
            type: object
            required: [index, entry, proof]
            properties:
              index: {type: integer, minimum: 0}
              entry: {$ref: "#/components/schemas/Base64"}
              proof: {type: array, items: {$ref: "#/components/schemas/Base64"}}
            additionalProperties: false
        blobs: {type: array, items: {$ref: "#/components/schemas/Base64"}}
        registries: {type: array, items: {$ref: "#/components/schemas/Base64"}}
      additionalProperties: false
    KeysResumed:
      type: object
      required: [pool, recorded]
      properties:
        pool: {type: string}
        recorded: {type: boolean}
      additionalProperties: false
    FreezeList:
      type: object
      required: [freezes, you, environment]
      properties:
        freezes: {type: array, items: {$ref: "#/components/schemas/Freeze"}}
        you: {type: string, description: "The caller."}
        environment: {type: string}
        enrolledAdministrators: {type: integer, minimum: 0, description: "How many administrators have a key in the trust registry for this organization."}
        signaturesToThaw: {type: integer, minimum: 0, description: "How many administrators would have to sign to lift the freeze that the query names."}
      additionalProperties: false
