name: Vaultwarden
documentation: https://github.com/dani-garcia/vaultwarden/wiki
detect:
  images: [vaultwarden/server, dani-garcia/vaultwarden]
database_file: /data/db.sqlite3
port: 80
host_settings: [DOMAIN]
runs_jobs_inside: true
master_key:
  none: The clients of Vaultwarden encrypt the vaults
template:
  name: vaultwarden
  signs:
    - { engines: [sqlite, tar], tables: ['\bciphers$', '\busers_organizations$'] }

layout_source: read
layouts:
  - file: rsa_key\.(?:pem|der)$
    beside: ^(?:db[^/]*\.sqlite3|attachments/|sends/|icon_cache/)
    without_database: warn
  - file: config\.json$
    beside: ^rsa_key\.
    says: '"(?:signups|sends)_allowed"'
    without_database: warn
parts: ^db\.sqlite3$
database:
  tables:
    - [ciphers, attachments]
  files:
    - called: [attachment, attachments]
      from: '%attachments'
      path: '{cipher_uuid}/{id}'
key_file:
  file: rsa_key\.(?:pem|der)$
  called: rsa_key.pem
  if_absent: Without it, all users must log in again.
