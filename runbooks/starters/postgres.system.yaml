blackstart: 1
system: postgres
title: PostgreSQL
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/postgresql/*.dump', pick: newest, confirm: true, prompt: Dump to restore }
  database: { type: string, default: app, pattern: '^[\w-]{1,40}$', confirm: true, prompt: Database to replace }
  database_owner: { type: string, default: app, confirm: true, prompt: Role that owns the database }
  host: { type: host, default: /var/run/postgresql, confirm: true, prompt: Server }
  port: { type: int, default: 5432, prompt: Port }
  user: { type: string, default: postgres, prompt: Superuser }
backups:
  database: { at: '{{backup}}', max_age: 26h }
places:
  server: laptop # or { ssh: postgres@HOST }
  db: { postgres: '{{database}}', owner: '{{database_owner}}', host: '{{host}}', port: '{{port}}', user: '{{user}}', on: server }
