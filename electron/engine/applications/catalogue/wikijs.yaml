name: Wiki.js
documentation: https://docs.requarks.io/
detect:
  images: [requarks/wiki]
port: 3000
