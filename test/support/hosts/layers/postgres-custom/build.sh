# A made-up extension and a made-up locale, so that no laptop has them, and the tools for physical backups.
take /usr/lib/postgresql/15/bin/{pg_waldump,pg_checksums}
extensions=usr/share/postgresql/15/extension
mkdir -p $extensions usr/lib/locale
echo "default_version = '1'" >$extensions/embedding.control
echo 'CREATE DOMAIN embedding AS real[];' >$extensions/embedding--1.sql
ln -s C.utf8 usr/lib/locale/xx_XX.utf8
