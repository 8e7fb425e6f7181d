blackstart: 1
system: mariadb
title: MariaDB
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/mysql/*.sql*', pick: newest, confirm: true, prompt: Dump to restore }
  database: { type: string, default: app, pattern: '^[\w-]+$', confirm: true, prompt: Database to replace }
  login_file: { type: string, default: /etc/mysql/debian.cnf, prompt: Option file with database administrator credentials }
  keep_in: { type: string, default: '', rehearsal: '', prompt: Server folder for a dump of the current database (optional) }
backups:
  database: { at: '{{backup}}', max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  db: { mysql: '{{database}}', options: '{{login_file}}', client: mysql, on: server }
