# This listener is enabled by VAULT_FOR_NODES in .env. If a cluster encrypts its Secrets with the kms provider, its control planes
# log in to Vault here. Their certificates come from the cluster's own CA, which port 8200 rejects.
listener "tcp" {
  address         = "0.0.0.0:8210"
  # Vault opens a cluster port for each listener. The other Vault servers use only the cluster port of the listener in vault.hcl.
  cluster_address = "127.0.0.1:8211"
  tls_cert_file   = "/tls/tls.crt"
  tls_key_file    = "/tls/tls.key"
  tls_min_version = "tls12"
}
