blackstart: 1
system: wordpress
title: WordPress
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/wordpress/*.sql*', pick: newest, confirm: true, prompt: Dump of the database }
  files: { type: file, glob: '/var/backups/wordpress/*.tar*', pick: newest, confirm: true, prompt: Archive of the files }
  folder: { type: string, default: /var/www/html, pattern: '^/.*[^/.]$', confirm: true, prompt: Folder of the site }
  account: { type: string, default: '', prompt: Account that gets the files; empty keeps the numeric owners of the backup }
  database: { type: string, default: wordpress, pattern: '^[\w-]+$', confirm: true, prompt: Database to replace }
  login_file: { type: string, default: /etc/mysql/debian.cnf, prompt: Option file with the login of a database administrator }
  keep_in: { type: string, default: '', rehearsal: '', prompt: Folder of the server for a dump of the present database; may be empty }
  prefix: { type: string, default: wp_, pattern: '^\w+$', prompt: Table prefix in wp-config.php }
  service: { type: string, default: apache2, prompt: Name of the systemd service }
  url: { type: url, default: 'http://localhost/', prompt: Address that answers when the service is back }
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
