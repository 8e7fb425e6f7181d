blackstart: 1
system: akko
title: AKKO
owner: platform-operations
reviewed: 2026-11-20
review_every: 90d
pace: lines
compliance: [DORA Art. 11 (financial workloads)]
source:
  document: AKKO's Disaster Recovery playbook
  system_version: AKKO 2026.04
targets:
  classes:
    - id: critical-data
      title: PostgreSQL Data or Iceberg warehouse corruption
      rto: 2h
      rpo: 1h
    - id: control-plane
      title: 'Keycloak, OPA or catalog-manager outage'
      rto: 4h
      rpo: 4h
    - id: observability
      title: VictoriaMetrics or logs layer pod crash
      rto: 12h
      rpo: 24h
    - id: full-rebuild
      title: Entire Kubernetes cluster lost
      rto: 24h
      rpo: 4h
roles:
  operator:
    min: 1
  dba:
    approves: true
  incident-lead:
    approves: true
  platform-lead:
    approves: true
  security-lead:
    approves: true
  compliance-officer:
    approves: true
    signs: true
env_pass: [GOOGLE_APPLICATION_CREDENTIALS, AWS_CONFIG_FILE, AZURE_CONFIG_DIR, XDG_RUNTIME_DIR]

values:
  last_good:
    type: datetime
    required: true
    prompt: Last known good time (later backups are ignored)
  suspect: '' # After a compromise, the identity that must stay suspended
  announce: true
  # Recovery kit
  kit: /media/kit/akko
  kubeconfig: /media/kit/akko/kubeconfig
  s3_credentials: /media/kit/akko/s3-credentials
  mc_config: /media/kit/akko/mc
  repository: /media/kit/akko/repository
  k3d_program: /media/kit/akko/repository/helm/scripts/k3d-create.sh
  deploy_program: /media/kit/akko/repository/helm/scripts/deploy-from-harbor.sh
  rotate_program: /media/kit/akko/repository/scripts/rotate-secrets.sh
  validate_program: /media/kit/akko/repository/tests/post-deploy/run-all.sh
  # From the playbook
  version: '2026.04'
  domain:
    type: host
    default: akko.customer.example
  k8s_namespace: akko
  release: akko # Helm release name, and the prefix of the pods and services below
  pod: akko-postgresql-0
  pg_service: svc/akko-postgresql
  pg_user: postgres
  bucket: akko-backups
  audit_bucket: akko-audit-cold
  velero_schedule: akko-velero-ns-akko
  database: superset_metadata
  prefix: pg/ # Use pg-data/ for PostgreSQL Data and ADEN
  consumer: deployment/akko-superset
  # The remaining parameters are not in the playbook. Check them against your chart.
  lost_table: public.dashboards
  rows_min: 1
  newest_query: SELECT max(dttm) FROM public.logs
  keep_damaged: true
  measure_loss: true
  s3_endpoint:
    type: url
    default: https://s3.amazonaws.com
  s3_region: us-east-1
  replica_bucket: akko-warehouse-replica
  mirror_source: cold/akko-warehouse-replica # The replica bucket as an mc path
  mirror_target: akko/akko-warehouse
  store_service: svc/akko-minio # Leave empty to use the URL in the mc alias
  store_port: 17490
  data_pod: akko-postgresql-data-0
  data_service: svc/akko-postgresql-data
  data_database: akko_data
  data_table: public.facts
  data_newest_query: SELECT max(updated_at) FROM public.facts
  keycloak_database: keycloak
  airflow_database: airflow
  openmetadata_database: openmetadata
  superset_database: superset_metadata
  mlflow_database: mlflow
  polaris_database: polaris
  aden_database: aden
  keycloak: statefulset/akko-keycloak
  keycloak_url:
    type: url
    default: https://keycloak.akko.customer.example
  realm: akko
  logs_url:
    type: url
    default: https://logs.akko.customer.example
  logs_pod: akko-logs-0
  logs_path: /storage
  receipts_pod: akko-aden-0
  receipts_path: /receipts
  evidence: /media/evidence/akko
  evidence_copy: /media/evidence-copy/akko
  # New cluster
  new_kubeconfig: '{{data_dir}}/akko-new-kubeconfig'
  cluster_name: akko
  cloud_region: eu-north-1
  resource_group: akko
  harbor_url:
    type: url
    default: https://harbor.customer.example
  spare_registry: spare-registry.customer.example/akko
  velero_plugin: velero/velero-plugin-for-aws:v1.10.1
  volume_snapshots: false # Set to true only in the region that stores the snapshots
  ingress: ingress-nginx-controller
  ingress_namespace: ingress-nginx
  front_url:
    type: url
    default: https://akko.customer.example
  dns_server:
    type: host
    default: ns1.customer.example
  dns_port: 53
  zone:
    type: host
    default: customer.example
  record_type:
    type: enum
    values: [A, AAAA, CNAME]
    default: A

backups:
  damaged:
    at: 's3://{{bucket}}/{{prefix}}{{database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
    rows:
      '{{lost_table}}': '{{rows_min}}'
    newest: 'SELECT ({{newest_query}}) WHERE {{measure_loss}}'
  data:
    at: 's3://{{bucket}}/pg-data/{{data_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{data_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
    rows:
      '{{data_table}}': 1
    newest: '{{data_newest_query}}'
    schedule: 0 */2 * * *
    keeps:
      for: 180d
  aden:
    at: 's3://{{bucket}}/pg-data/{{aden_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{aden_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
  keycloak:
    at: 's3://{{bucket}}/pg/{{keycloak_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{keycloak_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
    rows:
      realm: 2
    schedule: 0 */4 * * *
    keeps:
      for: 90d
  polaris:
    at: 's3://{{bucket}}/pg/{{polaris_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{polaris_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
  airflow:
    at: 's3://{{bucket}}/pg/{{airflow_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{airflow_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
  openmetadata:
    at: 's3://{{bucket}}/pg/{{openmetadata_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{openmetadata_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
  superset:
    at: 's3://{{bucket}}/pg/{{superset_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{superset_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]
  mlflow:
    at: 's3://{{bucket}}/pg/{{mlflow_database}}_20*.sql.gz'
    or_at: '{{kit}}/dumps/*/{{mlflow_database}}_20*.sql.gz'
    max_age: 1d
    endpoint: '{{s3_endpoint}}'
    region: '{{s3_region}}'
    credentials: '{{s3_credentials}}'
    needs_alive: [object-storage]

places:
  cluster:
    kubernetes: current
    kubeconfig: '{{kubeconfig}}'
    namespace: '{{k8s_namespace}}'
  server:
    pod: '{{pod}}'
    on: cluster
  damaged-db:
    postgres: '{{database}}'
    user: '{{pg_user}}'
    on: server
  new-cluster:
    kubernetes: current
    kubeconfig: '{{new_kubeconfig}}'
    namespace: '{{k8s_namespace}}'
    new: true
  new-server:
    pod: '{{pod}}'
    on: new-cluster
  new-data-server:
    pod: '{{data_pod}}'
    on: new-cluster
  data-db:
    postgres: '{{data_database}}'
    user: '{{pg_user}}'
    on: new-data-server
  aden-db:
    postgres: '{{aden_database}}'
    user: '{{pg_user}}'
    on: new-data-server
  keycloak-db:
    postgres: '{{keycloak_database}}'
    user: '{{pg_user}}'
    on: new-server
  polaris-db:
    postgres: '{{polaris_database}}'
    user: '{{pg_user}}'
    on: new-server
  airflow-db:
    postgres: '{{airflow_database}}'
    user: '{{pg_user}}'
    on: new-server
  openmetadata-db:
    postgres: '{{openmetadata_database}}'
    user: '{{pg_user}}'
    on: new-server
  superset-db:
    postgres: '{{superset_database}}'
    user: '{{pg_user}}'
    on: new-server
  mlflow-db:
    postgres: '{{mlflow_database}}'
    user: '{{pg_user}}'
    on: new-server

works:
  - name: The post-deployment tests pass
    on: new-cluster
    run: [bash, '{{runbook_dir}}/scripts/run-tests.sh', '{{validate_program}}', '{{repository}}', '{{domain}}']
    expect:
      matches: PASS|OK|passed|ok
      not_matches: '\b(?:FAIL|FAILED|ERROR)\b'
    once: true
  - name: AKKO answers at its public address
    http: '{{front_url}}'
    within: 3m

rehearsal:
  works: same
  places:
    # For Drills 1 and 3, add your sandbox cluster here and set its Keycloak and logs layer URLs below:
    # cluster:
    #   kubernetes: staging
    #   namespace: akko
    new-cluster:
      kubernetes: k3d-akko-drill
      kubeconfig: '{{new_kubeconfig}}'
      namespace: '{{k8s_namespace}}'
      new: true
  values:
    keycloak_url: http://keycloak.akko.localhost
    logs_url: http://logs.akko.localhost
    evidence: '{{run_dir}}/evidence'
    evidence_copy: '{{run_dir}}/evidence-copy'
    new_kubeconfig: '{{data_dir}}/akko-drill-kubeconfig'
    cluster_name: akko-drill
    domain: akko.localhost
    front_url: http://akko.localhost
    dns_server: 127.0.0.1
    dns_port: 53
    zone: localhost
