name: Keycloak
documentation: https://www.keycloak.org/guides
detect:
  images: [keycloak]
port: 8080
host_settings: [KC_HOSTNAME]
