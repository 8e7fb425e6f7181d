blackstart: 1
system: postgres-pitr
title: PostgreSQL
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: directory, glob: '/var/backups/postgresql/base/*', pick: newest, confirm: true, prompt: Base backup ending before the target }
  wal: { type: directory, default: /var/backups/postgresql/wal, pattern: '^[\w /.@+-]+$', prompt: WAL archive folder }
  restore_to: { type: datetime, format: postgres, required: true, prompt: Recovery target time (last known good) }
  folder: { type: string, default: /var/lib/postgresql/15/main, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  programs: { type: directory, default: /usr/lib/postgresql/15/bin, prompt: Folder with PostgreSQL binaries of the backup's major version }
  user: { type: string, default: postgres, prompt: Superuser }
  database: { type: string, default: app, prompt: Database to query }
  query: { type: string, required: true, prompt: SELECT count(*) query that returns more than 0 only if the lost data is restored }
places:
  server: laptop # or { ssh: postgres@HOST }
  data: { folder: '{{folder}}', on: server }
