# Settings of the worker and cke-client on each of the three machines. This file holds only the paths of secrets, never the secrets
# themselves.
temporal:
  # The local HAProxy, which forwards to a running Temporal server.
  address: 127.0.0.1:7233
  namespace: cke
  ui: http://127.0.0.1:8080
  codec_server: 127.0.0.1:9465
  codec_login: true
  tls:
    ca_file: /tls/ca.crt
    cert_file: /tls/tls.crt
    key_file: /tls/tls.key
    # Every machine's certificate contains this name.
    server_name: manager
etcd:
  endpoints: [https://manager-1:2379, https://manager-2:2379, https://manager-3:2379]
  ca_file: /tls/ca.crt
  cert_file: /tls/tls.crt
  key_file: /tls/tls.key
vault:
  addresses: [https://manager-1:8200, https://manager-2:8200, https://manager-3:8200]
  ca_file: /tls/ca.crt
  cert_file: /tls/tls.crt
  key_file: /tls/tls.key
credentials_directory: /var/lib/cke/credentials
metrics:
  address: 127.0.0.1:9464
