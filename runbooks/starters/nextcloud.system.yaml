blackstart: 1
system: nextcloud
title: Nextcloud
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/nextcloud/*.sql*', pick: newest, confirm: true, prompt: Database dump }
  files: { type: file, glob: '/var/backups/nextcloud/*.tar*', pick: newest, confirm: true, prompt: File archive }
  folder: { type: string, default: /var/www/nextcloud, pattern: '^/.*[^/.]$', confirm: true, prompt: Nextcloud folder }
  database: { type: string, default: nextcloud, pattern: '^[\w-]+$', confirm: true, prompt: Database to replace }
  login_file: { type: string, default: /etc/mysql/debian.cnf, prompt: Option file with database administrator credentials }
  keep_in: { type: string, default: '', rehearsal: '', prompt: Server folder for a dump of the current database (optional) }
  web_user: { type: string, default: www-data, prompt: Web server user }
  service: { type: string, default: apache2, prompt: systemd service name }
  url: { type: url, default: 'http://localhost/status.php', prompt: Health check URL }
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
