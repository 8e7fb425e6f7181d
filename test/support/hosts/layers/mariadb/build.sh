take /usr/sbin/{mariadbd,mysqld} /usr/share/mysql /usr/lib/mysql/plugin/auth_ed25519.so \
  /usr/bin/{mariadb,mariadb-dump,mariadb-admin,mariadb-install-db,my_print_defaults,resolveip,mysql,mysqldump,mysqladmin}
account mysql 999 /var/lib/mysql
install -d -o 999 -g 999 var/lib/mysql run/mysqld
mkdir -p docker-entrypoint-initdb.d etc/mysql/conf.d
cat >etc/mysql/my.cnf <<'CONF'
[client-server]
socket = /run/mysqld/mysqld.sock
[mariadbd]
skip-name-resolve
character-set-server = utf8mb4
!includedir /etc/mysql/conf.d/
CONF
install -D -t usr/local/bin "$source"/{docker-entrypoint,healthcheck}.sh
echo "MARIADB_VERSION=$(dpkg-query --show --showformat='${Version}' mariadb-server)"
