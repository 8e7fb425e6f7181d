account crm 1200 /app
install -D -t usr/local/bin "$source/crm"
install -d -o 1200 -g 1200 app/uploads
