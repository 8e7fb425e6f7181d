blackstart: 1
system: etcd
title: etcd
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/etcd/*.db', pick: newest, confirm: true, prompt: Snapshot to restore }
  folder: { type: string, default: /var/lib/etcd/default, pattern: '^/.*[^/.]$', confirm: true, prompt: Data folder }
  tool: { type: enum, values: [etcdutl, etcdctl], required: true, prompt: 'etcdutl from etcd 3.5 on, etcdctl before' }
  member: { type: string, required: true, rehearsal: rehearsal, prompt: Name of this member }
  peer_url: { type: string, required: true, rehearsal: 'unix://peer:0', prompt: Peer URL of this member }
  members: { type: string, required: true, rehearsal: 'rehearsal=unix://peer:0', prompt: 'All members, as NAME=PEER_URL,NAME=PEER_URL' }
  cluster_name: { type: string, required: true, rehearsal: rehearsal, prompt: 'A new name for the cluster, the same on every member' }
  service: { type: string, default: etcd, prompt: Name of the systemd service }
  account: { type: string, default: etcd, rehearsal: '', pattern: '^[\w.-]*$', prompt: Account of the service }
  url: { type: url, default: 'http://127.0.0.1:2379', prompt: Address that answers when the service is back }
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
