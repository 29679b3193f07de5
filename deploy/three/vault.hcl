# The manager's Vault on three machines. The machine's name and addresses come from environment variables (see docker-compose.yml).
ui            = false
disable_mlock = true

storage "raft" {
  path = "/vault/file"

  retry_join {
    leader_api_addr         = "https://manager-1:8200"
    leader_ca_cert_file     = "/tls/ca.crt"
    leader_client_cert_file = "/tls/tls.crt"
    leader_client_key_file  = "/tls/tls.key"
  }
  retry_join {
    leader_api_addr         = "https://manager-2:8200"
    leader_ca_cert_file     = "/tls/ca.crt"
    leader_client_cert_file = "/tls/tls.crt"
    leader_client_key_file  = "/tls/tls.key"
  }
  retry_join {
    leader_api_addr         = "https://manager-3:8200"
    leader_ca_cert_file     = "/tls/ca.crt"
    leader_client_cert_file = "/tls/tls.crt"
    leader_client_key_file  = "/tls/tls.key"
  }
}

listener "tcp" {
  address                            = "0.0.0.0:8200"
  tls_cert_file                      = "/tls/tls.crt"
  tls_key_file                       = "/tls/tls.key"
  tls_client_ca_file                 = "/tls/ca.crt"
  tls_require_and_verify_client_cert = true
  tls_min_version                    = "tls12"
}
