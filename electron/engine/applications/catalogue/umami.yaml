name: Umami
documentation: https://github.com/umami-software/umami
detect:
  images: [umami]
port: 3000
