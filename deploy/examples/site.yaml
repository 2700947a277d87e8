# Describes a Countersign installation on one host. Edit it, then run as root:
#     countersign setup --single-host site.yaml
# This file holds no secrets. It names the files that do, relative to its own folder.
# docs/reference/site-reference.md explains every field.

public_url: https://sign.example.com
https: # Without this section, setup issues a certificate from its private CA.
  certificate: sign.example.com.pem
  key: sign.example.com.key

kafka:
  brokers: 127.0.0.1:9092
  single_broker: true # Without replicas, the loss of this disk loses signing requests.
mariadb:
  socket: /run/mysqld/mysqld.sock
redis:
  host: 127.0.0.1
mail:
  url: smtp://127.0.0.1:25
  from: Countersign <countersign@example.com>
timestamps:
  urls: http://timestamp.digicert.com
  ca_file: /etc/ssl/certs/ca-certificates.crt

pools:
  default:
    software_keys: true # Encrypted key files. For an HSM, replace this line with:
    # pkcs11: {module: /usr/lib/hsm/libhsm.so, token: countersign, pin_file: hsm.pin}
