# awk -v hostname=HOSTNAME -f refuse-hostname.awk < MANIFESTS
# Fails if the manifests mention the hostname. Its subdomains are allowed.
$0 ~ "[^a-z0-9.-]" hostname { print; exit 1 }
