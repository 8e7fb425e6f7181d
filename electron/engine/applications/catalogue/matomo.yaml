name: Matomo
documentation: https://github.com/matomo-org/docker
detect:
  images: [matomo]
port: 80
