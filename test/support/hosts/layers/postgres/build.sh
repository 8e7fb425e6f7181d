lib=/usr/lib/postgresql/15 share=/usr/share/postgresql/15
take $lib/bin/{postgres,initdb,pg_ctl,pg_controldata,pg_basebackup} \
  $lib/lib/{plpgsql,dict_snowball,libpqwalreceiver,pgoutput,*_and_*}.so \
  $share/{*.*,timezonesets,tsearch_data,extension/plpgsql*} /usr/share/zoneinfo/{UTC,GMT,Etc,Europe,America,Asia}
echo "listen_addresses = '*'" >>".$share/postgresql.conf.sample"
# The official image creates its databases with this locale name. Here it sorts like C.
mkdir -p usr/lib/locale; ln -s C.utf8 usr/lib/locale/en_US.utf8
account postgres 999 /var/lib/postgresql
install -d -o 999 -g 999 -m 1777 var/lib/postgresql{,/data} run/postgresql
mkdir docker-entrypoint-initdb.d
install -D -t usr/local/bin "$source/docker-entrypoint.sh"
echo "PG_VERSION=$(dpkg-query --show --showformat='${Version}' postgresql-15)"
