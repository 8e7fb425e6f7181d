services:
  proxy:
    image: nginx:1.22
    restart: always
    ports:
      - '443:443'
    volumes:
      - ./nginx.conf:/etc/nginx/conf.d/default.conf:ro
      - /etc/ssl/blog:/etc/ssl/blog:ro
    depends_on:
      - wordpress
