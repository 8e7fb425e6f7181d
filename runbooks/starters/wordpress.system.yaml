blackstart: 1
system: wordpress
title: WordPress
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/wordpress/*.sql*', pick: newest, confirm: true, prompt: Database dump }
  files: { type: file, glob: '/var/backups/wordpress/*.tar*', pick: newest, confirm: true, prompt: File archive }
  folder: { type: string, default: /var/www/html, pattern: '^/.*[^/.]$', confirm: true, prompt: Site folder }
  account: { type: string, default: '', prompt: File owner (leave empty to keep the numeric owners from the backup) }
  database: { type: string, default: wordpress, pattern: '^[\w-]+$', confirm: true, prompt: Database to replace }
  login_file: { type: string, default: /etc/mysql/debian.cnf, prompt: Option file with database administrator credentials }
  keep_in: { type: string, default: '', rehearsal: '', prompt: Server folder for a dump of the current database (optional) }
  prefix: { type: string, default: wp_, pattern: '^\w+$', prompt: Table prefix in wp-config.php }
  service: { type: string, default: apache2, prompt: systemd service name }
  url: { type: url, default: 'http://localhost/', prompt: Health check URL }
backups:
  database: { at: '{{backup}}', max_age: 26h }
  files: { at: '{{files}}', holds: [wp-config.php], max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  db: { mysql: '{{database}}', options: '{{login_file}}', client: mysql, on: server }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, owner: '{{account}}', on: server }
works:
  run: [curl, --fail, --silent, --show-error, --location, --max-time, '20', '{{url}}']
  expect: { matches: 'wp-(content|includes)', not_matches: wp-admin/css/install }
  on: server
