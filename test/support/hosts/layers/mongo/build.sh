take /mongodb
account mongodb 999 /data/db
install -d -o 999 -g 999 data/db
install -D -t usr/local/bin "$source/docker-entrypoint.sh"
