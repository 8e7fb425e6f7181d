modules=/usr/lib/apache2/modules
take /usr/sbin/apache2 $modules/{mod_{mpm_prefork,authz_core,dir,mime},libphp8.2}.so /etc/mime.types /usr/bin/php8.2 \
  /usr/lib/php/*/{mysqlnd,mysqli,ctype,fileinfo,iconv}.so /usr/share/zoneinfo/{UTC,Etc}
ln -s php8.2 usr/bin/php
mkdir -p usr/src etc/apache2 usr/local/etc/php/conf.d
printf 'extension=%s\n' mysqlnd mysqli ctype fileinfo iconv >usr/local/etc/php/conf.d/extensions.ini
cp -rL /usr/share/wordpress usr/src
rm usr/src/wordpress/{.htaccess,wp-config.php}
install -m 644 "$source/wp-config-docker.php" usr/src/wordpress
install -m 644 "$source/apache2.conf" etc/apache2
install -d -o 33 -g 33 var/www/html
install -D -t usr/local/bin "$source/docker-entrypoint.sh"
printf '#!/bin/sh\nrm -f /run/apache2.pid; exec apache2 -DFOREGROUND\n' >usr/local/bin/apache2-foreground
chmod 755 usr/local/bin/apache2-foreground
