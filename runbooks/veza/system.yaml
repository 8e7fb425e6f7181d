blackstart: 1
system: veza
title: Veza platform
owner: devops
reviewed: 2026-11-20
review_every: 90d
pace: lines
source:
  document: Disaster Recovery Plan for Veza Platform
  references:
    - runbooks/database-failover.md
    - runbooks/rollback-procedure.md
    - runbooks/cluster-failover.md
    - runbooks/data-restore.md
    - runbooks/security-incident.md
targets:
  rto: 4h
  rpo: 1h
  rpo_from: newest_row
  mtd: 4h
  data_loss: 1h
  classes:
    - id: critical-services
      title: 'Backend API, frontend, authentication'
      rto: 1h
    - id: database
      title: 'PostgreSQL with a standby; hourly incremental and daily full backups'
      rto: 2h
      rpo: 1h
    - id: platform
      title: Complete platform in the DR region
      rto: 4h
    - id: non-critical-services
      title: 'Chat server, monitoring and others'
      rto: 8h
    - id: application-state
      title: 'Application state, replicated in real time'
      rpo: 15m
    - id: uploads
      title: 'User uploads, synced to S3 every hour'
      rpo: 1h
    - id: configuration
      title: Configuration in Git
      rpo: 5m
roles:
  operator:
    min: 1
  incident-lead:
    approves: true
  cto:
    approves: true
env_pass:
  - AWS_PROFILE
  - AWS_REGION
  - AWS_CONFIG_FILE
  - AWS_SHARED_CREDENTIALS_FILE
  - VAULT_ADDR
  - VAULT_CACERT
  - DOCKER_HOST
  - DOCKER_CONFIG
  - XDG_RUNTIME_DIR
secrets:
  pg_password:
    sources:
      - file: '{{kit}}/pg-password'
      - keychain: blackstart/veza-pg
      - prompt

values:
  # These values come from the source document.
  k8s_namespace: veza-production
  backend: veza-backend-api
  replicas: 3
  primary_pod: postgres-pod
  pg_service: postgres-service
  pg_user: veza_user
  pg_database: veza_db
  pg_image: postgres:15-alpine
  backup_claim: postgres-backup-storage
  app_secret: veza-secrets
  incident_level:
    type: enum
    values: [P0, P1, P2]
    default: P0
  # These values are assumptions. Check them against your environment.
  impact: Veza is experiencing a service disruption
  frontend: veza-frontend
  selector: app=veza-backend-api
  config_map: veza-config
  account: default # Backend service account.
  binding: veza-backend-api # Role binding of that service account.
  image: registry.veza.example/veza-backend-api
  registry_tls:
    type: enum
    values: ['true', 'false']
    default: 'true'
  pg_admin: postgres # Must be a superuser.
  other_logins: postgres # Comma-separated list of your other database roles.
  primary_owner: statefulset/postgres
  standby_pod: postgres-standby
  standby_service: postgres-standby-service
  tables_min: 1
  newest_query: SELECT max(created_at) FROM users
  uploads_copy: s3://veza-uploads-backup/uploads
  vault_path: secret/veza/production
  workspace: dr # Terraform workspace.
  var_file: dr.tfvars
  zone: veza.com
  dns_port: 53
  dns_cached: true
  public_scheme:
    type: enum
    values: [https, http]
    default: https
  public_port: 443
  # These values apply to this laptop.
  kit: /media/kit/veza
  kubeconfig: /media/kit/veza/kubeconfig
  dr_kubeconfig: /media/kit/veza/kubeconfig-dr
  repo: /media/kit/veza/repo
  bundle: /media/kit/veza/veza.bundle
  kit_image: /media/kit/veza/image
  standby_manifests: /media/kit/veza/repo/k8s/postgres-standby-next
  dump_file:
    type: file
    glob: /media/kit/veza/backups/veza_db_*.dump
    pick: newest
    confirm: true
  repository: /media/kit/veza/pgbackrest
  repo_config: /media/kit/veza/pgbackrest.conf
  stanza: veza
  base_backup: /media/kit/veza/base/base.tar.gz
  wal_archive: /media/kit/veza/wal
  repository_source: '' # rsync source for the latest repository, such as backup@host:/var/lib/pgbackrest
  wal_source: '' # rsync source for wal_archive
  pg_bin: /usr/lib/postgresql/15/bin
  work_folder: '{{run_dir}}/pgdata'
  work_port: 55440
  # You are prompted for these at the start of a run unless you set a default.
  api_server:
    type: url
    required: true
    prompt: Kubernetes API server URL
  health_url:
    type: url
    required: true
    prompt: Backend health check URL
  web_url:
    type: url
    required: true
    prompt: Frontend URL in the DR region
  auth_url:
    type: url
    required: true
    prompt: Authentication URL in the DR region
  users_min:
    type: int
    min: 1
    required: true
    prompt: Minimum expected user count
  dns_server:
    type: host
    required: true
  public_name:
    type: string
    required: true
    prompt: Public hostname of Veza
  dr_address:
    type: string
    required: true
    prompt: Public IPv4 address of the DR region
  damaged_since:
    type: datetime
    format: postgres
    required: true
    prompt: Last known good time
  named_backup:
    type: string
    default: ''
    prompt: 'Dump to restore, if not the latest'
  fix_commit:
    type: string
    default: FETCH_HEAD
    prompt: Commit to deploy (FETCH_HEAD is the latest commit on main)

backups:
  dump:
    at: '{{kit}}/backups/{{pg_database}}_*.dump'
    rows:
      users: 1
    schedule: daily
    max_age: 30d # Until then, an overdue dump is only a warning.
    check: newest-dump
    severity: blocker

places:
  cluster:
    kubernetes: current
    kubeconfig: '{{kubeconfig}}'
    namespace: '{{k8s_namespace}}'
    new: true # A failover provisions this cluster.
  old-cluster:
    kubernetes: current
    kubeconfig: '{{kit}}/kubeconfig'
    namespace: '{{k8s_namespace}}'
  primary:
    pod: '{{primary_pod}}'
    on: cluster
  standby:
    pod: '{{standby_pod}}'
    on: cluster
  helper:
    pod: postgres-restore
    on: cluster
  db:
    postgres: '{{pg_database}}'
    user: '{{pg_user}}'
    on: primary
  db-admin:
    postgres: '{{pg_database}}'
    user: '{{pg_admin}}'
    on: primary
  test-db:
    postgres: '{{pg_database}}'
    user: postgres
    owner: '{{pg_user}}'
    on: primary
  standby-db:
    postgres: '{{pg_database}}'
    user: '{{pg_admin}}'
    on: standby
  clone:
    folder: '{{repo}}' # Terraform, builds and DNS updates run in this directory.

works:
  - name: The backend is healthy
    http: '{{health_url}}'
    within: 30s
  - name: The frontend is healthy
    http: '{{web_url}}'
    within: 30s
  - name: Authentication is healthy
    http: '{{auth_url}}'
    within: 30s
  - name: All pods run and every Service has one
    on: cluster
    run: [kubectl, get, 'pods,endpoints']
    expect:
      contains: '{{backend}}'
      not_matches: Pending|BackOff|Err|Unknown|<none>
    within: 1m
  - name: The users are restored
    on: db
    sql: SELECT count(*) FROM users
    expect:
      min: '{{users_min}}'
    once: true
  - name: All tables are present
    on: db
    sql: SELECT count(*) FROM pg_stat_user_tables
    expect:
      min: '{{tables_min}}'
    once: true
  - name: All indexes are valid
    on: db
    sql: SELECT count(*) FROM pg_index WHERE NOT indisvalid
    expect:
      equals: 0
    once: true
  - name: All constraints are validated
    on: db
    sql: SELECT count(*) FROM pg_constraint WHERE NOT convalidated
    expect:
      equals: 0
    once: true
  - name: The new primary has valid indexes and constraints
    on: standby-db
    sql: SELECT (SELECT count(*) FROM pg_index WHERE NOT indisvalid) + (SELECT count(*) FROM pg_constraint WHERE NOT convalidated)
    expect:
      equals: 0
    once: true

# To rehearse every step, replace these targets with a test `cluster` and a second `clone`.
# Then set their parameters here: api_server, the three URLs, and for DNS dns_server, dns_port, zone, public_name and dr_address.
rehearsal:
  works: same
  places:
    db: none
    db-admin: none
    standby-db: none
    clone: none
  values:
    k8s_namespace: veza-dr-test
    vault_path: secret/veza/rehearsal
    workspace: rehearsal
    var_file: rehearsal.tfvars
    image: registry.veza.example/test/veza-backend-api
    work_folder: '{{scratch.dir.path}}/pgdata'
scratch:
  dir:
    kind: directory
