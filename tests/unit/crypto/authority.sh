#!/bin/sh
# Creates a private CA with three levels, and the files that it delivers, with openssl in the directory DIR.
#
#   authority.sh DIR
#
# It writes root.pem, int.pem and leaf.pem, and leaf certificates that are not for code signing, issued directly by a
# root, or self-signed. files.txt lists the contents of each delivery.
# SPDX-License-Identifier: Apache-2.0
set -eu
cd "$1"
key() { openssl ecparam -name prime256v1 -genkey -noout -out "$1.key"; }
issue() { # NAME ISSUER SUBJECT EXTENSIONS...
  n=$1 i=$2 s=$3
  shift 3
  printf '%s\n' "$@" > "$n.ext"
  [ -f "$n.key" ] || key "$n"
  openssl req -new -key "$n.key" -subj "$s" -out "$n.csr" -utf8
  openssl x509 -req -in "$n.csr" -CA "$i.pem" -CAkey "$i.key" -CAcreateserial -days "${days:-300}" -extfile "$n.ext" -out "$n.pem"
}
code='extendedKeyUsage=codeSigning'
sign='keyUsage=critical,digitalSignature'
ca='basicConstraints=critical,CA:true'
certs='keyUsage=critical,keyCertSign'
{
  for r in root other; do
    key $r
    openssl req -x509 -key $r.key -out $r.pem -days 3650 -subj "/CN=Test $r" -addext keyUsage=critical,keyCertSign
  done
  issue int root '/O=Test/CN=Test issuing CA' "$ca" "$certs"
  cp int.key cross.key
  issue cross other '/O=Test/CN=Test issuing CA' "$ca" "$certs"
  issue leaf int '/O=Größe & Söhne/CN=Größe & Söhne' "$code" "$sign" 'authorityInfoAccess=OCSP;URI:http://ocsp.example/,caIssuers;URI:http://ca.example/int.cer'
  issue public int /CN=Public "$code" "$sign" certificatePolicies=2.23.140.1.4.1
  issue second int /CN=Second "$code" "$sign"
  cp leaf.key renewed.key
  days=301 issue renewed int '/CN=Renewed' "$code" "$sign"
  issue server int /CN=www.example extendedKeyUsage=serverAuth,clientAuth "$sign"
  issue encipher int /CN=Encipher "$code" keyUsage=critical,keyEncipherment
  issue plain int /CN=Plain subjectKeyIdentifier=hash
  issue tls root /CN=TLS-CA "$ca" "$certs" extendedKeyUsage=serverAuth
  issue undertls tls /CN=Under-TLS "$code" "$sign"
  issue notca root /CN=Not-an-authority "$sign"
  issue undernotca notca /CN=Under-no-authority "$code" "$sign"
  issue direct root /CN=Direct "$code" "$sign" authorityKeyIdentifier=issuer:always
  issue policy root /CN=Policy-CA "$ca" "$certs"
  issue low policy /CN=Low-CA "$ca" "$certs" authorityKeyIdentifier=issuer:always
  issue deep low /CN=Deep "$code" "$sign"
  key self
  openssl req -x509 -key self.key -out self.pem -days 30 -subj '/CN=Self'

  cat leaf.pem int.pem root.pem > whole.txt
  cat root.pem leaf.pem int.pem leaf.pem > shuffled.txt
  { printf '\357\273\277'; echo 'subject=/CN=Leaf'; echo 'Dear customer,'; cat leaf.pem; echo; echo 'Your issuer:'; cat int.pem; } | sed 's/$/\r/' > mailed.txt
  sed 's/^/    /' whole.txt > indented.txt
  iconv -f UTF-8 -t UTF-16 whole.txt > notepad.txt
  tr '\n' '\r' < whole.txt > mac.txt
  openssl crl2pkcs7 -nocrl -certfile shuffled.txt -outform DER -out bag.p7b
  openssl crl2pkcs7 -nocrl -certfile whole.txt -out bag.pem
  openssl x509 -in self.pem -outform DER -out self.der
  openssl x509 -in self.pem -outform DER | base64 > bare.txt
  openssl x509 -in self.pem -trustout -out trusted.pem
  openssl pkcs12 -export -passout pass:x -inkey leaf.key -in leaf.pem -out key.pfx
  cat leaf.pem int.pem cross.pem other.pem root.pem > crossed.txt
  cat int.pem root.pem > authorities.txt
  cat leaf.pem second.pem int.pem > two.txt
  cat leaf.pem renewed.pem int.pem > renewed.txt
  cat whole.txt other.pem > unrelated.txt
  head -n 5 leaf.pem > cut.txt
  cat leaf.key leaf.pem int.pem > withkey.txt
  for n in server encipher plain; do cat $n.pem int.pem > $n.txt; done
  cat undertls.pem tls.pem > undertls.txt
  cat undernotca.pem notca.pem root.pem > undernotca.txt
  cat deep.pem low.pem > gap.txt
  cat deep.pem low.pem policy.pem > deep.txt
} > authority.log 2>&1 || { cat authority.log; exit 1; }
