name: Snipe-IT
documentation: https://github.com/snipe/snipe-it
detect:
  images: [snipe-it]
port: 80
host_settings: [APP_URL]
master_key:
  # It encrypts custom fields and the LDAP password.
  secrets: [APP_KEY]
