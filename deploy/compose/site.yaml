# Describes the trial installation of compose.yaml. Its containers share one loopback interface.
environment: trial
public_url: http://localhost:8080

kafka:
  brokers: 127.0.0.1:9092
  single_broker: true
mariadb:
  host: 127.0.0.1
  administrator: {user: root}
redis:
  host: 127.0.0.1
mail:
  url: smtp://127.0.0.1:1025
  from: Countersign <countersign@example.com>
timestamps:
  urls: http://timestamp.digicert.com
  ca_file: /etc/ssl/certs/ca-certificates.crt

pools:
  default:
    software_keys: true

options:
  gateway:
    listen: 0.0.0.0:8080
  keyd:
    keyd.worker_user: "10001"
