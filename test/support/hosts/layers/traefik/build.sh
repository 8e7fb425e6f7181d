# Symbols are a quarter of the program, and every snapshot and rebuild would copy them.
install -D --strip /traefik usr/local/bin/traefik
libraries usr/local/bin/traefik
install "$source/entrypoint.sh" .
