name: Grafana
documentation: https://grafana.com/docs/grafana/latest/
detect:
  images: [grafana, grafana-oss, grafana-enterprise]
database_file: /var/lib/grafana/grafana.db
port: 3000
host_settings: [GF_SERVER_ROOT_URL]
runs_jobs_inside: true
master_key:
  # It encrypts the data keys, which encrypt the credentials of data sources.
  secrets: [GF_SECURITY_SECRET_KEY, grafana.ini/secret_key]
