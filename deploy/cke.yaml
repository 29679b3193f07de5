# Settings of the worker and cke-client under docker compose. This file holds only the paths of secrets, never the secrets themselves.
temporal:
  address: temporal:7232
  namespace: cke
  ui: http://127.0.0.1:8080
  # The codec server is published only on this machine's loopback address. It decrypts data for the Web UI after the user has opened
  # the link that `cke-client web-ui` prints.
  codec_server: 0.0.0.0:9465
  codec_login: true
  tls:
    ca_file: /tls/ca.crt
    cert_file: /tls/client.crt
    key_file: /tls/client.key
etcd:
  endpoints: [https://etcd:2379]
  ca_file: /tls/ca.crt
  cert_file: /tls/client.crt
  key_file: /tls/client.key
vault:
  address: https://vault:8200
  ca_file: /tls/ca.crt
credentials_directory: /var/lib/cke/credentials
metrics:
  address: 0.0.0.0:9464
