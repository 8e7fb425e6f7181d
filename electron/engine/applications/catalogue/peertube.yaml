name: PeerTube
documentation: https://docs.joinpeertube.org/
detect:
  images: [chocobozzz/peertube]
port: 9000
host_settings: [PEERTUBE_WEBSERVER_HOSTNAME]
runs_jobs_inside: true
master_key:
  secrets: [PEERTUBE_SECRET]
  encrypted:
    tables: [videoChannel, user]
    columns:
      user.otpSecret: unknown
disposable:
  /app/client/dist: cache
  # It only holds ACME challenges.
  /var/www/certbot: cache
