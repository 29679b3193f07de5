# The addresses at which people's clients reach a machine's servers. login-file copies these settings into each login file, together
# with the person's own certificate.
temporal:
  address: 127.0.0.1:7232
  namespace: cke
  ui: http://127.0.0.1:8080
  codec_server: 127.0.0.1:9465
  tls:
    ca_file: /tls/ca.crt
    cert_file: /tls/tls.crt
    key_file: /tls/tls.key
etcd:
  endpoints: [https://127.0.0.1:7231]
  ca_file: /tls/ca.crt
  cert_file: /tls/tls.crt
  key_file: /tls/tls.key
vault:
  address: https://127.0.0.1:8203
  ca_file: /tls/ca.crt
credentials_directory: /var/lib/cke/credentials
