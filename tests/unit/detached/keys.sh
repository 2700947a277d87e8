#!/usr/bin/env bash
# Creates the keys for test_detached in the directory DIR: NAME.key, NAME.pem and NAME.pub, all issued by root.pem. It
# also creates a TSA.
# SPDX-License-Identifier: Apache-2.0
set -euo pipefail
cd "$1"
new() { openssl req -x509 -nodes -days 30 -keyout "$1.key" -out "$1.pem" -subj "/CN=$1" "${@:2}"; }
issue() {
  new "$@" -CA root.pem -CAkey root.key -addext basicConstraints=critical,CA:false
  openssl x509 -in "$1.pem" -noout -pubkey > "$1.pub"
}
new root -newkey ec -pkeyopt ec_paramgen_curve:P-256 -addext keyUsage=critical,keyCertSign
issue rsa -newkey rsa:3072 -addext extendedKeyUsage=codeSigning
issue p256 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -addext extendedKeyUsage=codeSigning
issue p384 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -addext extendedKeyUsage=codeSigning
issue p521 -newkey ec -pkeyopt ec_paramgen_curve:P-521 -addext extendedKeyUsage=codeSigning
issue tsa -newkey ec -pkeyopt ec_paramgen_curve:P-256 -addext extendedKeyUsage=critical,timeStamping
echo 01 > serial
printf '%s\n' '[tsa]' 'default_tsa=t' '[t]' 'serial=serial' 'signer_digest=sha256' 'default_policy=1.2.3' 'digests=sha256' 'ess_cert_id_alg=sha256' > tsa.cnf
mkdir -m 700 gnupg
