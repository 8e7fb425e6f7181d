blackstart: 1
system: etcd
title: etcd
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/etcd/*.db', pick: newest, confirm: true, prompt: Snapshot to restore }
  folder: { type: string, default: /var/lib/etcd/default, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  tool: { type: enum, values: [etcdutl, etcdctl], required: true, prompt: 'Tool (etcdutl for 3.5+, else etcdctl)' }
  member: { type: string, required: true, rehearsal: rehearsal, prompt: Name of this member }
  peer_url: { type: string, required: true, rehearsal: 'unix://peer:0', prompt: Peer URL of this member }
  members: { type: string, required: true, rehearsal: 'rehearsal=unix://peer:0', prompt: 'All members, as NAME=PEER_URL,NAME=PEER_URL' }
  cluster_name: { type: string, required: true, rehearsal: rehearsal, prompt: 'New cluster token (the same on every member)' }
  service: { type: string, default: etcd, prompt: systemd service name }
  account: { type: string, default: etcd, rehearsal: '', pattern: '^[\w.-]*$', prompt: Service account }
  url: { type: url, default: 'http://127.0.0.1:2379', prompt: Health check URL }
backups:
  snapshot: { at: '{{backup}}', max_age: 26h }
places:
  server: laptop # or { ssh: root@HOST }
  data: { folder: '{{folder}}', on: server }
  copy: { folder: '{{folder}}.restore/new', new: true, on: server }
env_pass: [ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY]
works:
  run: [etcdctl, '--endpoints={{url}}', get, '', --prefix, --keys-only, --limit=1, --write-out=json]
  expect: { matches: '"count":[1-9]' }
  on: server
  within: 15m
