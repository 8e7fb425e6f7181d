name: Redmine
documentation: https://www.redmine.org/guide
detect:
  images: [redmine]
port: 3000
