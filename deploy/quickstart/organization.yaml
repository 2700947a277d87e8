# Configures the quickstart's organization. After each edit, run `countersign config apply deploy/quickstart/organization.yaml`.
# ${NAME} expands to an environment variable, except in XML, where it is a parameter of the artifact configuration.
# File paths are relative to this file. For details, see docs/how-to/admin/organization.md.
organization:
  slug: hello
  name: Hello Software

  users:
    - {slug: ada, name: Ada Administrator, email: ada@example.com, roles: [global-administrator]}
    - {slug: otto, name: Otto Administrator, email: otto@example.com, roles: [certificate-administrator]}
    - {slug: alice, name: Alice Approver, email: alice@example.com}
    - {slug: bob, name: Bob Approver, email: bob@example.com}
    - {slug: carol, name: Carol Approver, email: carol@example.com}
    - {slug: dora, name: Dora Developer, email: dora@example.com}
    - {slug: ci, name: Build server, ci: true, responsible: ada}

  tokens:
    - {user: ci, name: ci}
    - {user: alice, name: alice}

  certificates:
    - {slug: test-rsa, name: Test (RSA), pool: default, key: test-rsa, chain: "${COUNTERSIGN_CERTIFICATES}/test-rsa.pem", purpose: test}
    - {slug: test-p256, name: Test (P-256), pool: default, key: test-p256, chain: "${COUNTERSIGN_CERTIFICATES}/test-p256.pem", purpose: test}
    - {slug: release, name: Release, pool: default, key: release, chain: "${COUNTERSIGN_CERTIFICATES}/release.pem", purpose: release}

  projects:
    - slug: hello
      name: Hello
      description: The project of the quickstart.
      readers: [alice, bob, carol]
      artifact-configurations:
        - slug: default
          name: One Windows executable
          default: true
          xml: |
            <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">
              <pe-file>
                <authenticode-sign/>
              </pe-file>
            </artifact-configuration>
        - slug: append
          name: One Windows executable, keeping its signatures
          xml: |
            <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">
              <pe-file>
                <authenticode-sign append="true"/>
              </pe-file>
            </artifact-configuration>
        - slug: archive
          name: A ZIP archive with Windows programs in it
          xml: |
            <artifact-configuration xmlns="http://signpath.io/artifact-configuration/v1">
              <zip-file>
                <pe-file-set>
                  <include path="**/*.exe" min-matches="0" max-matches="unbounded"/>
                  <include path="**/*.dll" min-matches="0" max-matches="unbounded"/>
                  <for-each><authenticode-sign/></for-each>
                </pe-file-set>
              </zip-file>
            </artifact-configuration>
      signing-policies:
        - {slug: test-signing, name: Test signing, certificate: test-rsa, quorum: 0, submitters: [ci, dora], hashes: true}
        - {slug: test-signing-p256, name: Test signing with P-256, certificate: test-p256, quorum: 0, submitters: [ci], hashes: true}
        - {slug: release-signing, name: Release signing, certificate: release, quorum: 1, approvers: [alice, bob], submitters: [ci, dora]}
        - {slug: two-person-signing, name: Two-person signing, certificate: release, quorum: 2, approvers: [alice, bob, carol], submitters: [ci]}
        - {slug: beta-signing, name: Beta signing, certificate: test-rsa, quorum: 1, approvers: [alice, bob], submitters: [ci, dora], assurance: session}
