#!/usr/bin/env bash
# Creates the certificates for test_signers in the directory DIR: NAME.key, NAME.pem (the certificate) and NAME.chain
# (the certificate with its chain).
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
cd "$1"
printf '%s\n' '[ca]' 'default_ca=d' '[d]' 'database=index' 'serial=serial' 'new_certs_dir=.' 'default_md=sha256' 'policy=p' 'unique_subject=no' '[p]' \
  'organizationName=optional' 'commonName=supplied' > ca.cnf
: > index
echo 1000 > serial

day() { date -ud "$1 days" +%Y%m%d%H%M%SZ; }
key() { [ -f "$1.key" ] || openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1.key"; }
# NAME SUBJECT ISSUER FROM TO EXTENSION...: valid from day FROM to day TO, counted from today; ISSUER 'self' signs itself
issue() {
  local name=$1 subject=$2 issuer=$3 from=$4 to=$5 by=()
  shift 5
  key "$name"
  openssl req -new -key "$name.key" -subj "$subject" -out "$name.csr"
  printf '%s\n' "$@" > ext
  if [ "$issuer" = self ]; then by=(-selfsign -keyfile "$name.key"); else by=(-cert "$issuer.pem" -keyfile "$issuer.key"); fi
  openssl ca -batch -config ca.cnf "${by[@]}" -in "$name.csr" -notext -out "$name.pem" -extfile ext -startdate "$(day "$from")" -enddate "$(day "$to")"
}
authority() { local name=$1 subject=$2 issuer=$3; shift 3; issue "$name" "$subject" "$issuer" -3000 3000 basicConstraints=critical,CA:true keyUsage=critical,keyCertSign "$@"; }
signer() { issue "$1" "$2" "$3" "$4" "$5" basicConstraints=CA:false "extendedKeyUsage=$6"; }

authority root "/O=Test/CN=Root" self
authority issuing "/O=Test/CN=Issuing" root
signer good "/O=Test/CN=Good" issuing -30 300 codeSigning
signer expired "/O=Test/CN=Expired" issuing -300 -30 codeSigning
signer lifetime "/O=Test/CN=Lifetime" issuing -30 300 codeSigning,1.3.6.1.4.1.311.10.3.13
signer server "/O=Test/CN=Server" issuing -30 300 serverAuth
issue anything "/O=Test/CN=Anything" issuing -30 300 basicConstraints=CA:false
# An issuer of a company: for its servers only.
authority servers "/O=Test/CN=Issuer for servers" root extendedKeyUsage=serverAuth,clientAuth
signer beyond "/O=Test/CN=Beyond" servers -30 300 codeSigning
# Anybody can call himself anything.
authority home "/O=Microsoft Corporation/CN=Microsoft Root" self
signer forged "/O=Microsoft Corporation/CN=Microsoft Corporation" home -30 300 codeSigning
signer alone "/O=Test/CN=Alone" self -30 300 codeSigning
# 'Young root' is also signed by 'Old root', and so is an issuer of the same name and key that leads nowhere.
authority old "/O=Test/CN=Old root" self
authority gone "/O=Test/CN=Root that nobody has" self
authority young "/O=Test/CN=Young root" self
signer crossed "/O=Test/CN=Crossed" young -30 300 codeSigning
cp young.pem young.self
for by in gone old; do
  authority young "/O=Test/CN=Young root" "$by"
  mv young.pem "young.$by"
done
cp young.self young.pem
# Timestamps.
authority clock "/O=Test/CN=Clock root" self
issue stamper "/O=Test/CN=Stamper" clock -1000 1000 basicConstraints=CA:false extendedKeyUsage=critical,timeStamping
issue odd "/O=Test/CN=No stamper" clock -1000 1000 basicConstraints=CA:false extendedKeyUsage=codeSigning
authority strange "/O=Test/CN=Strange clock" self
issue stranger "/O=Test/CN=Stranger" strange -1000 1000 basicConstraints=CA:false extendedKeyUsage=critical,timeStamping

for name in good expired lifetime server anything; do cat "$name.pem" issuing.pem root.pem > "$name.chain"; done
cat beyond.pem servers.pem root.pem > beyond.chain
cat forged.pem home.pem > forged.chain
cp alone.pem alone.chain
cat crossed.pem young.gone young.old > crossed.chain # the way that leads nowhere comes first
