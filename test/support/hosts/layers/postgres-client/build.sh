take /usr/lib/postgresql/15/bin/{psql,pg_dump,pg_dumpall,pg_restore,pg_isready,createdb,createuser,dropdb} /usr/bin/openssl
ln -s $(find usr/lib/postgresql/15/bin -type f -printf '/%p\n') usr/bin
