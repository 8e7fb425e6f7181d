# BusyBox, as in Alpine, with bash and glibc.
mkdir -p usr/{bin,sbin,lib,lib64,local/bin} etc root run var/{lib,log}
mkdir -m 1777 tmp var/tmp
for name in bin sbin lib lib64; do ln -s "usr/$name" "$name"; done
ln -s /run var/run
take /usr/bin/{busybox,bash,setpriv} /usr/lib/locale/C.utf8
for name in $(busybox --list); do [ -e "usr/bin/$name" ] || ln -s busybox "usr/bin/$name"; done
account www-data 33 /var/www
install "$source/gosu" usr/local/bin
