FROM docker.io/library/wordpress:6
RUN echo "upload_max_filesize = 64M" > /usr/local/etc/php/conf.d/uploads.ini
