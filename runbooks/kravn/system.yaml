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
    confirm: true
    prompt: Backup file (leave empty for a managed database)
  written_by:
    type: string
    required: true
    prompt: Kravn version that wrote the backup
  deploy_version:
    type: string
    required: true
    prompt: Version to deploy (same or newer)
  users_min:
    type: int
    min: 1
    required: true
    prompt: Minimum expected number of users
  audit_min:
    type: int
    min: 1
    required: true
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

backups:
  postgres:
    at: '{{kit}}/backup/postgres'
    engine: postgres-custom
    severity: blocker
    max_age: 26h
    schedule: 0 2 * * *
    keeps:
      for: 30d
    rows:
      users: 1
      audit_log: 1
    assert:
      - title: Audit hash chain is intact
        query: >-
          SELECT count(*) FROM audit_log
          WHERE (prev_hash <> 'genesis' AND NOT EXISTS (SELECT FROM audit_log b WHERE b.hash = audit_log.prev_hash))
          OR hash <> encode(sha256(convert_to(array_to_string(ARRAY[prev_hash, id, ts, category, action, actor_id, actor_email,
          actor_role, resource_type, resource_id, outcome, ip, details], chr(31), ''), 'UTF8')), 'hex')
        number:
          equals: 0
    app_key:
      secret: kravn_secret
      query: >-
        SELECT m[1] FROM (SELECT p::text FROM plugins p UNION SELECT s::text FROM servers s) t (t),
        regexp_matches(t, 'enc:v1:[\w-]+') m LIMIT 20
      answer:
        kind: aead
        alg: aes-256-gcm
        prefix: 'enc:v1:'
        encoding: base64url
        key:
          kdf: sha256
  mysql:
    at: '{{kit}}/backup/mysql'
    engine: mysqldump
    max_age: 26h
    rows:
      users: 1
    assert:
      - title: Audit hash chain is intact
        query: >-
          SELECT count(*) FROM audit_log
          WHERE prev_hash NOT IN (SELECT hash FROM audit_log UNION SELECT 'genesis')
          OR hash <> sha2(concat_ws(char(31 USING utf8mb4), prev_hash, id, ts, ifnull(category, ''), ifnull(action, ''),
          ifnull(actor_id, ''), ifnull(actor_email, ''), ifnull(actor_role, ''), ifnull(resource_type, ''),
          ifnull(resource_id, ''), ifnull(outcome, ''), ifnull(ip, ''), ifnull(details, '')), 256)
        number:
          equals: 0
    app_key:
      secret: kravn_secret
      query: >-
        SELECT regexp_substr(t, 'enc:v1:[A-Za-z0-9_-]+')
        FROM (SELECT config t FROM plugins UNION SELECT plugin_config FROM servers UNION SELECT auth_value FROM servers) s
        WHERE t LIKE '%enc:v1:%' LIMIT 20
      answer:
        kind: aead
        alg: aes-256-gcm
        prefix: 'enc:v1:'
        encoding: base64url
        key:
          kdf: sha256
  sqlite:
    at: '{{kit}}/backup/sqlite'
    engine: sqlite
    max_age: 26h
    assert:
      - title: No audit entry is missing
        query: SELECT count(*) FROM audit_log WHERE prev_hash NOT IN (SELECT hash FROM audit_log UNION SELECT 'genesis')
        number:
          equals: 0
    app_key:
      secret: kravn_secret
      query: >-
        SELECT atom FROM (SELECT config t FROM plugins UNION SELECT plugin_config FROM servers UNION SELECT auth_value FROM servers),
        json_tree(iif(json_valid(t), t, json_quote(t))) WHERE atom LIKE 'enc:v1:%' LIMIT 20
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
    on: cluster
  volume:
    sqlite: /data/kravn.sqlite
    on: helper

rehearsal:
  # To start Kravn in a rehearsal, define sandboxes for the cluster and your database instead.
  places:
    volume: none
  values:
    database: kravn_rehearsal
    kravn_url: http://kravn.localhost
    sqlserver_host: 127.0.0.1
    sqlite_copy: '{{run_dir}}/kravn.sqlite'
