blackstart: 1
system: ampora
title: Ampora
owner: platform-operations
reviewed: 2026-11-20
review_every: 90d
pace: lines
source:
  document: Disaster recovery
  references: [Certificate rotation, ADR-051 Cross-cluster handover]
roles:
  operator:
    min: 1
  incident-lead:
    approves: true
  vp-engineering:
    approves: true
  compliance:
    signs: true
env_pass: [KUBECONFIG, AWS_PROFILE, AWS_REGION, AWS_CONFIG_FILE, AWS_SHARED_CREDENTIALS_FILE]
secrets:
  master_key:
    sources:
      - file: '{{kit}}/master.key'
      - escrow: ampora-master
      - prompt
  pg_password:
    sources:
      - file: '{{kit}}/pg-password'
      - keychain: blackstart/ampora-pg
      - prompt
values:
  kit: /media/kit/ampora
  repository: /media/kit/ampora/repo
  object_store: s3://ampora-backup/ampora
  stanza: ampora
  timeline: latest
  pg_bin: /usr/lib/postgresql/15/bin
  pg_data: /var/lib/postgresql/15/ampora
  pg_host:
    type: host
    default: newdb.acme.io
  pg_port: 5432
  pg_listen: '*'
  pg_options:
    type: string
    default: ''
    leading_dash: true
  archiving:
    type: enum
    values: [preserve, 'off']
    default: preserve
  archive_config: /etc/pgbackrest.conf
  table: tenants
  key_id: ampora-prod/master-key
  k8s_namespace: ampora
  workload: deploy/ampora-web
  key_secret: ampora-secrets
  tls_secret: ampora-tls
  overlay: acme-prod
  hostname:
    type: host
    default: ampora.acme.io
  health_url:
    type: url
    default: 'https://ampora.acme.io'
  # A drill fails if it is configured with any of these production values.
  production_hostname:
    type: host
    default: ampora.acme.io
  production_pg_host:
    type: host
    default: newdb.acme.io
  production_overlay: acme-prod
  # These optional queries return the latest row's timestamp and the agent CA certificate.
  newest_query: ''
  agent_ca_query: ''
  rehearsing:
    type: enum
    values: ['no', 'yes']
    default: 'no'
stored_data:
  encrypted:
    secret: master_key
    answer:
      kind: aead
      alg: aes-256-gcm
      prefix: 'enc:v1:'
      encoding: base64url
      key:
        kdf: sha256
places:
  cluster:
    kubernetes: current
    namespace: '{{k8s_namespace}}'
    new: true
  db:
    postgres: ampora
    host: '{{pg_host}}'
    port: '{{pg_port}}'
    user: ampora
    password: pg_password
    new: true
scratch:
  dir:
    kind: directory
works:
  - name: /health/live returns 200
    http: '{{health_url}}/health/live'
    within: 1m
  - name: /health/ready returns 200 with all subsystems healthy
    http: '{{health_url}}/health/ready'
    within: 1m
rehearsal:
  works: same
  values:
    rehearsing: 'yes'
    archiving: 'off'
    pg_data: '{{scratch.dir.path}}/pgdata'
    pg_host: 127.0.0.1
    pg_listen: 127.0.0.1
    pg_port: 55439
    pg_options: -c max_logical_replication_workers=0 -c unix_socket_directories=
  places:
    db:
      postgres: ampora
      host: '{{pg_host}}'
      port: '{{pg_port}}'
      user: ampora
      password: pg_password
