name: Zammad
documentation: https://github.com/zammad/zammad-docker-compose
detect:
  images: [zammad/zammad]
port: 8080
host_settings: [ZAMMAD_FQDN]
