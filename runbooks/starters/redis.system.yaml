blackstart: 1
system: redis
title: Redis
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/redis/*.rdb', pick: newest, confirm: true, prompt: Snapshot to restore }
  folder: { type: string, default: /var/lib/redis, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  service: { type: string, default: redis-server, prompt: systemd service name }
  account: { type: string, default: redis, rehearsal: '', pattern: '^[\w.-]*$', prompt: Service account }
  port: { type: int, default: 6379, prompt: Service port }
backups:
  snapshot: { at: '{{backup}}', max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, on: server }
env_pass: [REDISCLI_AUTH]
works: { run: [redis-cli, -p, '{{port}}', INFO], expect: { matches: 'keys=[1-9]', not_matches: '^loading:1' }, on: server, within: 10m }
