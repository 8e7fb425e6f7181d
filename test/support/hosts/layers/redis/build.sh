take /usr/bin/{redis-server,redis-check-rdb,redis-cli,sqlite3}
account redis 999 /data
install -d -o 999 -g 999 data
