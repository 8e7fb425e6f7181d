blackstart: 1
system: nextcloud
title: Nextcloud
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/nextcloud/*.sql*', pick: newest, confirm: true, prompt: Dump of the database }
  files: { type: file, glob: '/var/backups/nextcloud/*.tar*', pick: newest, confirm: true, prompt: Archive of the files }
  folder: { type: string, default: /var/www/nextcloud, pattern: '^/.*[^/.]$', confirm: true, prompt: Folder of Nextcloud }
  database: { type: string, default: nextcloud, pattern: '^[\w-]+$', confirm: true, prompt: Database to replace }
  login_file: { type: string, default: /etc/mysql/debian.cnf, prompt: Option file with the login of a database administrator }
  keep_in: { type: string, default: '', rehearsal: '', prompt: Folder of the server for a dump of the present database; may be empty }
  web_user: { type: string, default: www-data, prompt: Account of the web server }
  service: { type: string, default: apache2, prompt: Name of the systemd service }
  url: { type: url, default: 'http://localhost/status.php', prompt: Address that answers when the service is back }
backups:
  database: { at: '{{backup}}', max_age: 26h }
  files: { at: '{{files}}', holds: [config/config.php], max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  db: { mysql: '{{database}}', options: '{{login_file}}', client: mysql, on: server }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, owner: '{{web_user}}', on: server }
works:
  run: [curl, --fail, --silent, --show-error, --location, --max-time, '20', '{{url}}']
  expect: { contains: '"installed":true,"maintenance":false' }
  on: server
