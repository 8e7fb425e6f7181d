blackstart: 1
system: compose
title: Compose stack
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/stack/*.tar*', pick: newest, confirm: true, prompt: Archive of the project folder }
  folder: { type: string, default: /srv/stack, pattern: '^/.*[^/.]$', confirm: true, prompt: Project folder }
  project: { type: string, default: stack, pattern: '^[a-z0-9][a-z0-9_-]*$', confirm: true, prompt: Project name shown by docker compose ls }
  image: { type: string, default: 'debian:12-slim', prompt: Helper image with tar and find }
backups:
  files: { at: '{{backup}}', holds: ['*compose.y*ml'], max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, on: server }
