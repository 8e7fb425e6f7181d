networks:
  gitea:
    external: false

services:
  server:
    image: gitea/gitea:1
    container_name: gitea
    restart: always
    environment:
      - USER_UID=1000
      - USER_GID=1000
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=gitea
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=${DB_PASSWORD}
      - GITEA__security__INSTALL_LOCK=true
      - GITEA__security__SECRET_KEY=${SECRET_KEY}
      - GITEA__server__ROOT_URL=https://git.example.com/
      - GITEA__server__DISABLE_SSH=true
      - GITEA__mailer__ENABLED=true
      - GITEA__mailer__PROTOCOL=smtp
      - GITEA__mailer__SMTP_ADDR=${MAIL_HOST}
      - GITEA__mailer__SMTP_PORT=${MAIL_PORT}
      - GITEA__mailer__FROM=git@example.com
    networks:
      - gitea
    volumes:
      - ./gitea:/data
      - /etc/localtime:/etc/localtime:ro
    depends_on:
      - db
  db:
    image: postgres:15
    restart: always
    environment:
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=${DB_PASSWORD}
      - POSTGRES_DB=gitea
    networks:
      - gitea
    volumes:
      - ./postgres:/var/lib/postgresql/data
  proxy:
    build: ./proxy
    restart: always
    networks:
      - gitea
    ports:
      - '443:443'
    volumes:
      - ./certs:/etc/nginx/certs:ro
    depends_on:
      - server
