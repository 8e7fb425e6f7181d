name: Firefly III
documentation: https://docs.firefly-iii.org/
detect:
  images: [fireflyiii/core]
port: 8080
host_settings: [APP_URL]
master_key:
  # It encrypts the OAuth key pair in the database.
  secrets: [APP_KEY]
