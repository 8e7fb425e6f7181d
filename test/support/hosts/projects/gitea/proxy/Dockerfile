FROM docker.io/library/nginx:1.22
COPY gitea.conf /etc/nginx/conf.d/default.conf
