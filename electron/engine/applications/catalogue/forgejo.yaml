name: Forgejo
documentation: https://forgejo.org/docs/latest/
detect:
  images: [forgejo]
  settings: ^FORGEJO__
port: 3000
host_settings: [FORGEJO__server__ROOT_URL, FORGEJO__server__DOMAIN]
runs_jobs_inside: true
master_key:
  secrets: [FORGEJO__security__SECRET_KEY, GITEA__security__SECRET_KEY, app.ini/SECRET_KEY]
  in_data: SECRET_KEY is in app.ini, which is restored with the data
# Its tables, pages and backups are recognised by gitea.yaml.
