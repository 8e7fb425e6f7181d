blackstart: 1
system: kredete
title: Kredete
owner: platform-operations
reviewed: 2026-11-20
review_every: 90d
pace: lines
source:
  document: Kredete Disaster Recovery
targets:
  rto: 4h
  rpo: 1h
  rpo_from: newest_row
  availability: 99.99 % (currently 99.995 %)
roles:
  operator:
    min: 1
  dba:
    min: 1
  incident-lead: {}
  vp-engineering:
    approves: true
  compliance:
    signs: true
env_pass: [KUBECONFIG, AWS_CONFIG_FILE, AWS_SHARED_CREDENTIALS_FILE, AWS_CA_BUNDLE]
secrets:
  db_password:
    sources:
      - file: '{{kit}}/db-password'
      - keychain: blackstart/kredete-dba
      - prompt
  redis_password:
    sources:
      - file: '{{kit}}/redis-password'
      - keychain: blackstart/kredete-redis
      - prompt
  dr_cluster_password:
    sources:
      - file: '{{kit}}/dr-cluster-password.json'
      - prompt
    prompt: 'db_password as {"MasterUserPassword": "…"}'
  vault_unseal_key:
    sources:
      - escrow: kredete-vault
    binary: true
    prompt: Vault's unseal keys
values:
  # These values come from the source document.
  primary_region: af-south-1
  standby_region: eu-west-1
  cluster: kredete-cluster
  primary: kredete-primary
  standby: kredete-standby
  dr_cluster: kredete-dr
  deployment: credit-origination
  api_selector: tier=api
  mongo_bucket: kredete-mongo-backups
  tf_dir: /media/kit/kredete/repository/terraform/environments/dr
  smoke_test: /media/kit/kredete/repository/scripts/dr-smoke-test.sh
  change_batch: /media/kit/kredete/dns-failover.json
  # The remaining values are examples. Replace them with your own.
  kit: /media/kit/kredete
  aws_profile: kredete-break-glass
  # Leave a URL empty to use the default AWS endpoint.
  primary_rds_url:
    type: url
    default: ''
  primary_ssm_url:
    type: url
    default: ''
  standby_rds_url:
    type: url
    default: ''
  standby_ssm_url:
    type: url
    default: ''
  s3_url:
    type: url
    default: ''
  dynamodb_url:
    type: url
    default: ''
  eks_url:
    type: url
    default: ''
  route53_url:
    type: url
    default: ''
  primary_host:
    type: host
    required: true
    prompt: Primary endpoint
  standby_host:
    type: host
    required: true
    prompt: Standby endpoint (…eu-west-1.rds.amazonaws.com)
  primary_port: 5432
  standby_port: 5432
  db_port: 5432
  db_user: kredete_dba
  db_name: kredete
  db_parameter: /kredete/database-host
  db_engine: aurora-postgresql
  db_class: db.r6g.xlarge
  db_subnets: kredete-dr
  db_group_output: database_security_group_id
  global_cluster: kredete-global
  table: credit_applications
  newest_query: SELECT max(created_at) FROM credit_applications
  cluster_lag_query: SELECT json_build_object('below_100_ms', max(replica_lag_in_msec) < 100) FROM aurora_replica_status()
  round_trip_ms: 0 # This is added to the 100 ms lag limit for cross-region replication.
  primary_context: kredete-af-south-1 # Leave empty if one cluster serves all clients.
  standby_context: kredete-eu-west-1
  dr_context: kredete-dr
  eks_cluster: kredete-dr
  k8s_namespace: kredete
  platform_namespaces: vault,mongodb,redis,kafka,cert-manager,ingress-nginx # Do not list GitOps, external-dns or application namespaces.
  start_list: api-platform credit-origination partner-integrations customer-portal admin-dashboard # Do not list payment workers.
  replicas:
    type: int
    min: 1
    default: 3
  velero_schedule: daily
  velero_plugin: velero/velero-plugin-for-aws:v1.10.1
  velero_location: region=eu-west-1
  velero_credentials: /media/kit/kredete/velero-credentials
  velero_bucket: kredete-velero
  full_bucket: kredete-postgres-full
  incremental_bucket: kredete-postgres-incremental
  wal_bucket: kredete-postgres-wal
  archive_bucket: kredete-postgres-archive
  vault_bucket: kredete-vault-snapshots
  vault_namespace: vault
  vault_pod: pod/vault-0
  tfstate_bucket: kredete-terraform-state
  tfstate_table: kredete-terraform-locks
  health_word: Failure # Route 53 health checkers report this status for the failed region.
  smoke_says: All smoke tests passed
  zone_name:
    type: host
    default: kredete.com
  public_name:
    type: host
    default: api.kredete.com
  dns_server:
    type: host
    default: 1.1.1.1
  dns_port: 53
  redis_host:
    type: host
    default: redis.eu-west-1.kredete.internal
  redis_port: 6379
  public_url:
    type: url
    default: 'https://api.kredete.com/health'
  api_url:
    type: url
    default: 'https://api.dr.kredete.com/health'
  origination_url:
    type: url
    default: 'https://origination.dr.kredete.com/health'
  partner_url:
    type: url
    default: 'https://partners.dr.kredete.com/health'
  portal_url:
    type: url
    default: 'https://portal.dr.kredete.com/health'
  admin_url:
    type: url
    default: 'https://admin.dr.kredete.com/health'
backups:
  vault:
    check: vault-snapshot
    at: 's3://{{vault_bucket}}/'
    engine: vault
    endpoint: '{{s3_url}}'
    region: '{{standby_region}}'
    credentials: '{{aws_profile}}'
    schedule: 0 */4 * * *
    max_age: 5h
    needs_alive: [s3-eu-west-1]
places:
  primary:
    aws: '{{primary_region}}'
    profile: '{{aws_profile}}'
    endpoints:
      rds: '{{primary_rds_url}}'
      ssm: '{{primary_ssm_url}}'
  standby:
    aws: '{{standby_region}}'
    profile: '{{aws_profile}}'
    endpoints:
      rds: '{{standby_rds_url}}'
      ssm: '{{standby_ssm_url}}'
      s3: '{{s3_url}}'
      dynamodb: '{{dynamodb_url}}'
      eks: '{{eks_url}}'
      route53: '{{route53_url}}'
  primary-k8s:
    kubernetes: '{{primary_context}}'
    namespace: '{{k8s_namespace}}'
  standby-k8s:
    kubernetes: '{{standby_context}}'
    namespace: '{{k8s_namespace}}'
  dr-k8s:
    kubernetes: '{{dr_context}}'
    namespace: '{{k8s_namespace}}'
    new: true
  dr-vault-k8s:
    kubernetes: '{{dr_context}}'
    namespace: '{{vault_namespace}}'
    new: true
  dr-vault-pod:
    pod: '{{vault_pod}}'
    on: dr-vault-k8s
  dr-vault:
    vault: 8200
    unseal_key: vault_unseal_key
    on: dr-vault-pod
  primary-db:
    postgres: '{{db_name}}'
    host: '{{primary_host}}'
    port: '{{primary_port}}'
    user: '{{db_user}}'
    password: db_password
  standby-db:
    postgres: '{{db_name}}'
    host: '{{standby_host}}'
    port: '{{standby_port}}'
    user: '{{db_user}}'
    password: db_password
  dr-db:
    postgres: '{{db_name}}'
    host: '{{db_host}}'
    port: '{{db_port}}'
    user: '{{db_user}}'
    password: db_password
    new: true
works:
  - name: The smoke tests pass
    on: dr-k8s
    run: [env, 'AWS_PROFILE={{aws_profile}}', 'AWS_DEFAULT_REGION={{standby_region}}', bash, '{{smoke_test}}']
    expect:
      contains: '{{smoke_says}}'
      not_matches: '\bFAIL'
    once: true
  - name: API Platform is healthy
    http: '{{api_url}}'
    within: 30s
  - name: Credit Origination is healthy
    http: '{{origination_url}}'
    within: 30s
  - name: Partner Integrations is healthy
    http: '{{partner_url}}'
    within: 30s
  - name: Customer Portal is healthy
    http: '{{portal_url}}'
    within: 30s
  - name: Admin Dashboard is healthy
    http: '{{admin_url}}'
    within: 30s
  # The failovers run the remaining checks.
  - name: The pods in the standby region are rolled out
    on: standby-k8s
    run: [kubectl, rollout, status, 'deployment/{{deployment}}', --timeout=10m]
    once: true
  - name: The standby region reaches a writable primary
    on: standby-k8s
    run:
      - kubectl
      - exec
      - 'deployment/{{deployment}}'
      - --
      - psql
      - -h
      - '{{standby_host}}'
      - -p
      - '{{standby_port}}'
      - -d
      - '{{db_name}}'
      - -Atc
      - SELECT pg_is_in_recovery()
    expect:
      equals: f
    within: 30s
  - name: The pods in the primary region are rolled out
    on: primary-k8s
    run: [kubectl, rollout, status, 'deployment/{{deployment}}', --timeout=10m]
    once: true
  - name: The primary region reaches a writable primary
    on: primary-k8s
    run:
      - kubectl
      - exec
      - 'deployment/{{deployment}}'
      - --
      - psql
      - -h
      - '{{standby_host}}'
      - -p
      - '{{standby_port}}'
      - -d
      - '{{db_name}}'
      - -Atc
      - SELECT pg_is_in_recovery()
    expect:
      equals: f
  - name: The public API is healthy
    http: '{{public_url}}'
rehearsal:
  works: same
  # Define a sandbox and its endpoints for each target. Steps on a target without a sandbox are not verified.
  places:
    primary-db: none
    standby-db: none
    dr-db: none
    dr-vault: none
  values:
    aws_profile: drill
    velero_schedule: drill # Use backups of test applications, because production backups contain production secrets.
    tf_dir: '{{data_dir}}/rehearsal/kredete/terraform/environments/dr'
    smoke_test: '{{data_dir}}/rehearsal/kredete/scripts/dr-smoke-test.sh'
