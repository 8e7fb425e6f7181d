name: Outline
documentation: https://github.com/outline/outline
detect:
  images: [outlinewiki/outline]
port: 3000
host_settings: [URL]
runs_jobs_inside: true
master_key:
  # It encrypts values that users need to log in.
  secrets: [SECRET_KEY]
