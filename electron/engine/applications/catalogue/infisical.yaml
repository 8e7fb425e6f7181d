name: Infisical
documentation: https://infisical.com/docs/self-hosting/configuration/envars
detect:
  images: [infisical]
port: 8080
host_settings: [SITE_URL]
runs_jobs_inside: true
master_key:
  secrets: [ENCRYPTION_KEY, ROOT_ENCRYPTION_KEY]
