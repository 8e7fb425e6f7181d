name: Graylog
documentation: https://github.com/Graylog2/docker-compose
detect:
  images: [graylog/graylog, graylog/graylog-enterprise]
port: 9000
host_settings: [GRAYLOG_HTTP_EXTERNAL_URI]
runs_jobs_inside: true
master_key:
  # It encrypts values in MongoDB, such as access tokens.
  secrets: [GRAYLOG_PASSWORD_SECRET]
