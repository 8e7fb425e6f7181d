# awk -v names='NAME|NAME' -f refuse-secrets.awk < MANIFESTS
# Fails if the manifests would overwrite a Secret that the recovery has created.
/^kind:/ { kind = $2 }
kind == "Secret" && $0 ~ "^  name: (" names ")" { print; exit 1 }
