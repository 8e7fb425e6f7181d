name: Metabase
documentation: https://www.metabase.com/docs/latest/
detect:
  images: [metabase/metabase*]
port: 3000
host_settings: [MB_SITE_URL]
runs_jobs_inside: true
master_key:
  # The key is optional. If it is set, it encrypts the connection details of databases.
  secrets: [MB_ENCRYPTION_SECRET_KEY]
