services:
  web:
    image: busybox:1
    restart: unless-stopped
    command: [httpd, -f, -p, '8080', -h, /app]
    volumes:
      - ./users.sh:/app/cgi-bin/index.cgi:ro
      - data:/data
  proxy:
    image: nginx:1.22
    restart: unless-stopped
    ports:
      - '8443:443'
    volumes:
      - ./nginx.conf:/etc/nginx/conf.d/default.conf:ro
      - ./certs:/etc/nginx/certs:ro
    depends_on:
      - web

volumes:
  data:
