name: OpenProject
documentation: https://github.com/opf/openproject-docker-compose
detect:
  images: [openproject/openproject]
port: 8080
host_settings: [OPENPROJECT_HOST__NAME]
initialisers: [seeder]
