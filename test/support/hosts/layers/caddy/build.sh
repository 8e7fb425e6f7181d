take /usr/bin/caddy
mkdir -p {config,data,etc}/caddy srv
