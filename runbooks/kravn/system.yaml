blackstart: 1
system: kravn
title: Kravn
owner: platform-operations
reviewed: 2026-11-20
review_every: 90d
pace: lines
compliance: [Continuity requirements of regulated organisations]
source:
  document: Disaster recovery & business continuity
  author: AddLayer
targets:
  rpo: 24h
  rpo_from: newest_row
roles:
  operator:
    min: 1
  dba: {}
  service-owner:
    approves: true
  compliance:
    signs: true
env_pass: [KUBECONFIG]

values:
  backup:
    type: file
    default: ''
    prompt: Backup file (empty for the latest one)
  written_by:
    type: string
    default: 0.0.0
    prompt: Kravn version that wrote the backup, if known
  deploy_version:
    type: string
    default: ''
    prompt: Version to deploy (same or newer), or empty for the chart's
  users_min:
    type: int
    min: 1
    default: 1
    prompt: Minimum expected number of users
  audit_min:
    type: int
    min: 1
    default: 1
    prompt: Last known audit entry count before the backup
  helper_image:
    type: string
    pattern: '@sha256:'
    prompt: Kravn image pinned by digest (SQLite only)
  database: kravn_restored # Use a new name, or the original name for a managed database
  kit: /media/kit/kravn
  chart: /media/kit/kravn/chart/kravn.tgz
  release: kravn
  k8s_namespace: kravn
  kravn_url:
    type: url
    default: https://kravn.example.com
  pg_host:
    type: host
    default: kravn-db.internal
  pg_port: '5432'
  pg_user: kravn
  mysql_host:
    type: host
    default: kravn-mysql.internal
  mysql_port: 3306
  mysql_user: kravn
  sqlserver_host:
    type: host
    default: kravn-mssql.internal
  sqlserver_port: 1433
  sqlite_copy: '{{run_dir}}/kravn.sqlite'
  store_host:
    type: host
    default: kravn-dragonfly.kravn.svc
  store_port: 6379

secrets:
  kravn_secret:
    sources:
      - file: '{{kit}}/kravn-secret'
      - escrow: kravn-secret
      - prompt
    prompt: KRAVN_SECRET the backup was written with
  database_url:
    sources:
      - file: '{{kit}}/database-url'
      - prompt
    prompt: DATABASE_URL of the restored database
  pg_password:
    sources:
      - file: '{{kit}}/pg-password'
      - keychain: blackstart/kravn-pg
      - prompt
  mysql_password:
    sources:
      - file: '{{kit}}/mysql-password'
      - keychain: blackstart/kravn-mysql
      - prompt
  present_key:
    sources: [prompt] # Read from the cluster during the run

# Every restore test applies these rules, and so does the recovery before Kravn starts.
stored_data:
  minimums:
    - title: Administrators
      query: SELECT count(*) FROM users WHERE role = 'admin'
      min: 1
    - title: Users
      query: SELECT count(*) FROM users
      min: '{{users_min}}'
    - title: Audit entries
      query: SELECT count(*) FROM audit_log
      min: '{{audit_min}}'
  encrypted:
    secret: kravn_secret
    answer:
      kind: aead
      alg: aes-256-gcm
      prefix: 'enc:v1:'
      encoding: base64url
      key:
        kdf: sha256
  hash_chain:
    table: audit_log
    id: id
    hash: hash
    previous: prev_hash
    first: genesis
    fields: [prev_hash, id, ts, category, action, actor_id, actor_email, actor_role, resource_type, resource_id, outcome, ip, details]
    separator: 31 # The ASCII unit separator
    time: ts

backups:
  postgres:
    at: '{{kit}}/backup/postgres'
    engine: postgres-custom
    severity: blocker
    max_age: 26h
    schedule: 0 2 * * *
    keeps:
      for: 30d
  mysql:
    at: '{{kit}}/backup/mysql'
    engine: mysqldump
    max_age: 26h
  sqlite:
    at: '{{kit}}/backup/sqlite'
    engine: sqlite
    max_age: 26h

places:
  cluster:
    kubernetes: current
    namespace: '{{k8s_namespace}}'
  postgres:
    postgres: '{{database}}'
    host: '{{pg_host}}'
    port: '{{pg_port}}'
    user: '{{pg_user}}'
    password: pg_password
  mysql:
    mysql: '{{database}}'
    host: '{{mysql_host}}'
    port: '{{mysql_port}}'
    user: '{{mysql_user}}'
    password: mysql_password
    client: mysql
  copy:
    sqlite: '{{sqlite_copy}}'
  helper:
    pod: 'deployment/{{release}}-helper'
    new: true
    on: cluster
  volume:
    sqlite: /data/kravn.sqlite
    on: helper

works:
  - name: Kravn finds its data
    http: '{{kravn_url}}/api/bootstrap'
    contains: '"setupRequired":false'
  - name: Kravn runs the deployed version
    http: '{{kravn_url}}/api/bootstrap'
    contains: '"version":"{{chart_version}}"'

rehearsal:
  works: same
  # To start Kravn in a rehearsal, define sandboxes for the cluster and your database instead.
  places:
    volume: none
  values:
    database: kravn_rehearsal
    kravn_url: http://kravn.localhost
    sqlserver_host: 127.0.0.1
    sqlite_copy: '{{run_dir}}/kravn.sqlite'
