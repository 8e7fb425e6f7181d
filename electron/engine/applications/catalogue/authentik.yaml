name: authentik
documentation: https://docs.goauthentik.io/
detect:
  images: [goauthentik/server]
port: 9000
