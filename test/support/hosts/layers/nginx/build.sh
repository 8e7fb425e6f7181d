take /usr/sbin/nginx /etc/nginx/mime.types
account nginx 101 /nonexistent
mkdir -p etc/nginx/conf.d var/{lib,log}/nginx
ln -s /dev/stdout var/log/nginx/access.log; ln -s /dev/stderr var/log/nginx/error.log
cat >etc/nginx/nginx.conf <<'CONF'
user nginx;
pid /run/nginx.pid;
events {}
http {
  include /etc/nginx/mime.types;
  include /etc/nginx/conf.d/*.conf;
}
CONF
