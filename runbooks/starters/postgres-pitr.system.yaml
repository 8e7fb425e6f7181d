blackstart: 1
system: postgres-pitr
title: PostgreSQL
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: directory, glob: '/var/backups/postgresql/base/*', pick: newest, confirm: true, prompt: Base backup that ended before the time }
  wal: { type: directory, default: /var/backups/postgresql/wal, pattern: '^[\w /.@+-]+$', prompt: Folder of the archived WAL }
  restore_to: { type: datetime, format: postgres, required: true, prompt: Last time at which the data was good }
  folder: { type: string, default: /var/lib/postgresql/15/main, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  programs: { type: directory, default: /usr/lib/postgresql/15/bin, prompt: Programs of the major version of the backup }
  user: { type: string, default: postgres, prompt: Superuser }
  database: { type: string, default: app, prompt: Database to look at }
  query: { type: string, required: true, prompt: A SELECT count(*) that is above 0 only if the lost data is back }
places:
  server: laptop # or { ssh: postgres@HOST }
  data: { folder: '{{folder}}', on: server }
