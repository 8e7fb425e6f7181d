account shop 1000 /app
install -D -t usr/local/bin "$source"/shop{,-mail}
install -d -o 1000 -g 1000 app/uploads
