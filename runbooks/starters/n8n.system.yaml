blackstart: 1
system: n8n
title: n8n
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/n8n/*.tar*', pick: newest, confirm: true, prompt: Archive of the .n8n folder }
  folder: { type: string, default: /home/n8n/.n8n, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  service: { type: string, default: n8n, prompt: systemd service name }
  account: { type: string, default: n8n, rehearsal: '', pattern: '^[\w.-]*$', prompt: Service account }
  url: { type: url, default: 'http://127.0.0.1:5678/healthz/readiness', prompt: Health check URL }
backups:
  files: { at: '{{backup}}', holds: [database.sqlite], max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, on: server }
secrets:
  encryption_key: { sources: [{ env: N8N_ENCRYPTION_KEY }, prompt], prompt: n8n encryption key }
works:
  run: [curl, --fail, --silent, --show-error, --location, --max-time, '20', '{{url}}']
  expect: { contains: '"ok"' }
  on: server
