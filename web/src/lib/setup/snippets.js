// Generates the code that submits a file to one signing policy from a CI system, a shell or PowerShell.
// SPDX-License-Identifier: Apache-2.0

/**
 * @typedef {object} Target
 * @property {string} url The gateway's public URL.
 * @property {string} organizationId
 * @property {string} project The project's slug.
 * @property {string} policy The signing policy's slug.
 * @property {boolean} [identityToken] Whether a GitHub or GitLab job authenticates with its identity token.
 */
/** @typedef {(value: string) => string} Quote */

/** @type {Quote} */
const sh = (value) => `'${value.replaceAll("'", "'\\''")}'`;
/** PowerShell also ends a string at a typographic quote. @type {Quote} */
const powershell = (value) => `'${value.replace(/['\u2018-\u201b]/g, '$&$&')}'`;
/** Quotes keep slugs such as "1.10" and "no" from becoming numbers and booleans. @type {Quote} */
const yaml = (value) => JSON.stringify(value);
/** GitLab and Woodpecker expand variables in values. @type {Quote} */
const yamlWithoutVariables = (value) => yaml(value.replaceAll('$', '$$$$'));
/** @type {Quote} */
const groovy = (value) => `'${value.replace(/[\\']/g, '\\$&')}'`;
/** TeamCity expands %name%, and Kotlin expands $name. @type {Quote} */
const teamcity = (value) => JSON.stringify(value.replaceAll('%', '%%')).replaceAll('$', '\\$');

/** CI jobs pass all values in variables, so that each value is quoted for only one language.
 * @param {Target} target
 * @param {(name: string, value: string) => string} line */
const variables = (target, line) =>
  Object.entries({ COUNTERSIGN_URL: target.url, COUNTERSIGN_ORGANIZATION_ID: target.organizationId, COUNTERSIGN_PROJECT: target.project, COUNTERSIGN_POLICY: target.policy })
    .map(([name, value]) => line(name, value))
    .join('\n');

const SUBMIT = 'countersign submit app.exe -o app.signed.exe';

/** The generator of each client's snippet, in the order of the menu.
 * @type {Record<string, (target: Target) => string>} */
export const snippets = {
  shell: (target) => `mkdir -p signed
countersign submit "$ARTIFACT" \\
  --url=${sh(target.url)} \\
  --organization-id=${sh(target.organizationId)} \\
  --project=${sh(target.project)} --policy=${sh(target.policy)} \\
  -o "signed/$(basename "$ARTIFACT")"
`,

  powershell: (target) => `Import-Module Countersign
Submit-SigningRequest -InputArtifactPath $env:ARTIFACT \`
    -ApiUrl ${powershell(target.url)} \`
    -OrganizationId ${powershell(target.organizationId)} \`
    -ProjectSlug ${powershell(target.project)} -SigningPolicySlug ${powershell(target.policy)} \`
    -WaitForCompletion -WaitForCompletionTimeoutInSeconds 3600 \`
    -OutputArtifactPath "signed/$(Split-Path -Leaf $env:ARTIFACT)" -Force
`,

  // The subshell keeps a failure from closing the terminal that the snippet was pasted into.
  curl: (target) => `(
  set -eu
  requests=${sh(`${target.url}/Api/v1/${target.organizationId}/SigningRequests`)}
  call() { curl -sS --fail-with-body --retry 5 -H "Authorization: Bearer $COUNTERSIGN_TOKEN" "$@"; }
  fail() { printf '%s\\n' "$response" >&2; exit 1; }

  response=$(call "$requests" -F "Artifact=@\\"$ARTIFACT\\"" \\
    --form-string ProjectSlug=${sh(target.project)} --form-string SigningPolicySlug=${sh(target.policy)}) || fail
  request=$requests/$(printf %s "$response" | jq -r .signingRequestId)

  until [ "$(printf %s "$response" | jq .isFinalStatus)" = true ]; do
    response=$(call "$request?waitSeconds=20") || fail
  done
  [ "$(printf %s "$response" | jq -r .status)" = Completed ] || fail

  call --create-dirs --remove-on-error -o "signed/$(basename "$ARTIFACT")" "$request/SignedArtifact"
)
`,

  github: (target) => `jobs:
  sign:
    runs-on: ubuntu-latest
    permissions:
      contents: read${target.identityToken ? '\n      id-token: write' : ''}
    env:
${variables(target, (name, value) => `      ${name}: ${yaml(value)}`)}
    steps:
      # Install countersign and build app.exe first.
      - run: ${SUBMIT}${target.identityToken ? '' : '\n        env:\n          COUNTERSIGN_TOKEN: ${{ secrets.COUNTERSIGN_TOKEN }}'}
`,

  githubAction: (target) => `jobs:
  sign:
    runs-on: ubuntu-latest
    permissions:
      actions: read
      contents: read
    steps:
      # Build into out/ first.
      - id: upload
        uses: actions/upload-artifact@v4
        with: {name: unsigned, path: out/}
      - uses: signpath/github-action-submit-signing-request@v2
        with:
          connector-url: ${yaml(`${target.url}/Api/GitHub`)}
          api-token: \${{ secrets.COUNTERSIGN_TOKEN }}
          organization-id: ${yaml(target.organizationId)}
          project-slug: ${yaml(target.project)}
          signing-policy-slug: ${yaml(target.policy)}
          github-artifact-id: \${{ steps.upload.outputs.artifact-id }}
          output-artifact-directory: signed
`,

  gitlab: (target) => `sign:
  variables:
${variables(target, (name, value) => `    ${name}: ${yamlWithoutVariables(value)}`)}${target.identityToken ? `\n  id_tokens:\n    COUNTERSIGN_ID_TOKEN:\n      aud: ${yamlWithoutVariables(target.url)}` : ''}
  script:
    - ${SUBMIT}
  artifacts:
    paths: [app.signed.exe]
`,

  azure: (target) => `steps:
  - bash: ${SUBMIT}
    env:
${variables(target, (name, value) => `      ${name}: ${yaml(value)}`)}
      COUNTERSIGN_TOKEN: $(countersignToken)
`,

  jenkins: (target) => `stage('Sign') {
  environment {
${variables(target, (name, value) => `    ${name} = ${groovy(value)}`)}
    COUNTERSIGN_TOKEN = credentials('countersign-token')
  }
  steps {
    sh '${SUBMIT}'
  }
}
`,

  teamcity: (target) => `params {
${variables(target, (name, value) => `    param("env.${name}", ${teamcity(value)})`)}
    param("env.COUNTERSIGN_BUILD_NAME", "%build.vcs.number%")
    password("env.COUNTERSIGN_TOKEN", "credentialsJSON:TOKEN-ID")
}
steps {
    script {
        scriptContent = "${SUBMIT}"
    }
}
`,

  woodpecker: (target) => `steps:
  - name: sign
    image: registry.example.com/with-countersign
    environment:
${variables(target, (name, value) => `      ${name}: ${yamlWithoutVariables(value)}`)}
      COUNTERSIGN_TOKEN:
        from_secret: countersign_token
    commands:
      - ${SUBMIT}
`,
};
