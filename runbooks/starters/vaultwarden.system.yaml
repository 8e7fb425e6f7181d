blackstart: 1
system: vaultwarden
title: Vaultwarden
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/vaultwarden/*.tar*', pick: newest, confirm: true, prompt: Archive of the data folder }
  folder: { type: string, default: /var/lib/vaultwarden/data, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  service: { type: string, default: vaultwarden, prompt: systemd service name }
  account: { type: string, default: vaultwarden, rehearsal: '', pattern: '^[\w.-]*$', prompt: Service account }
  url: { type: url, default: 'http://127.0.0.1:8000/alive', prompt: Health check URL }
backups:
  files: { at: '{{backup}}', holds: [db.sqlite3], max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, on: server }
works:
  run: [curl, --fail, --silent, --show-error, --location, --max-time, '20', '{{url}}']
  expect: { matches: '\d{4}-\d\d-\d\dT' }
  on: server
