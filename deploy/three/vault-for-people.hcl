# People's clients reach this listener through an SSH tunnel, and each person uses their own Vault login. They can't use port 8200,
# which requires a certificate from the manager's CA.
listener "tcp" {
  address         = "127.0.0.1:8203"
  # Vault opens a cluster port for each listener. The other Vault servers use only the cluster port of the listener in vault.hcl.
  cluster_address = "127.0.0.1:8204"
  tls_cert_file   = "/tls/tls.crt"
  tls_key_file    = "/tls/tls.key"
  tls_min_version = "tls12"
}
