services:
  wordpress:
    build: .
    image: blog-wordpress:local
    restart: always
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_USER: blog
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/db_password
      WORDPRESS_DB_NAME: blog
      WORDPRESS_CONFIG_EXTRA: define('WP_HTTP_BLOCK_EXTERNAL', true);
    secrets:
      - db_password
    volumes:
      - html:/var/www/html
    depends_on:
      - db
  db:
    image: mariadb:10.11
    restart: always
    environment:
      MYSQL_DATABASE: blog
      MYSQL_USER: blog
      MYSQL_PASSWORD_FILE: /run/secrets/db_password
      MYSQL_RANDOM_ROOT_PASSWORD: '1'
    secrets:
      - db_password
    volumes:
      - db:/var/lib/mysql

secrets:
  db_password:
    file: ./secrets/db_password

volumes:
  html:
  db:
