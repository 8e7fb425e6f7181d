x-app: &app
  image: registry.example.com/shop/web:latest
  restart: unless-stopped
  environment:
    APP_KEY: ${APP_KEY}
    APP_URL: https://shop.example.com
    DB_HOST: db
    DB_DATABASE: shop
    DB_USERNAME: shop
    DB_PASSWORD: ${DB_PASSWORD}
    MAIL_HOST: ${MAIL_HOST}
    MAIL_PORT: ${MAIL_PORT}
  depends_on:
    db:
      condition: service_healthy

services:
  db:
    image: postgres:15
    restart: unless-stopped
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD}
      POSTGRES_DB: shop
    volumes:
      - db-data:/var/lib/postgresql/data
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, shop]
      interval: 6s
      retries: 20
  web:
    <<: *app
    volumes:
      - uploads:/app/uploads
  worker:
    <<: *app
    command: [shop, cron]
    volumes:
      - /var/backups/shop:/backups
  proxy:
    image: nginx:1.22
    restart: unless-stopped
    ports:
      - '443:443'
    volumes:
      - ./nginx.conf:/etc/nginx/conf.d/default.conf:ro
      - ./certs:/etc/nginx/certs:ro
    depends_on:
      - web

volumes:
  db-data:
  uploads:
