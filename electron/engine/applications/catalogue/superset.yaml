name: Superset
documentation: https://superset.apache.org/docs/security/securing_superset
detect:
  images: [apache/superset]
port: 8088
master_key:
  # It encrypts the passwords of database connections.
  secrets: [SUPERSET_SECRET_KEY]
