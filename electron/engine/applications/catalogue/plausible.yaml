name: Plausible
documentation: https://github.com/plausible/community-edition
detect:
  images: [plausible/community-edition, plausible/analytics]
port: 8000
host_settings: [BASE_URL]
runs_jobs_inside: true
master_key:
  # Without TOTP_VAULT_KEY, the key is derived from SECRET_KEY_BASE.
  secrets: [TOTP_VAULT_KEY, SECRET_KEY_BASE]
  encrypted:
    tables: [sites, shared_links, users]
    columns:
      users.totp_secret: unknown
default_database: plausible_db
