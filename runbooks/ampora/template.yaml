# How "blackstart system add --template ampora" adopts this example. This file is not part of a copy of the example.
values:
  workload:
    scan: object
    named: ^deployment/.*web
  key_secret:
    scan: key-secret
  tls_secret:
    scan: tls-secret
    optional: true
  hostname:
    scan: host
  # Each health check of a rebuild captures health_url, so the example's name cannot be used.
  site_url:
    scan: url
  table: keep
  tenants_min:
    set: '1'
places:
  cluster: cluster
  db:
    database: ampora
    engine: postgres
    tables: [tenants]
master_key: master.?key
# The health endpoints also pass on an empty database.
health_check:
  name: The database has tenants
  query: SELECT count(*) FROM tenants
  database: ampora
works:
  /health/live returns 200:
    http: '{{site_url}}/health/live'
    within: 5m
  /health/ready returns 200 with all subsystems healthy:
    http: '{{site_url}}/health/ready'
    within: 5m
rebuild:
  runbook: ampora-total-loss
  steps:
    build-cluster:
      by: fence
      after: overwrite
      title: Provision the new environment and fence the old site
      with:
        confirm: The environment is provisioned, and the old site is stopped or fenced.
    restore-database:
      by: restore-db
      title: Restore the database
      prose: Without a point in time (`--time`), the latest data is restored.
    count-tenants:
      before: verify-data
      with:
        verify: null
    prove-key:
      by: verify-data
      title: Check for data that the master key cannot decrypt
      prose: The master key comes from the snapshot, so the secret manager is not needed.
    take-key-from-manager:
      by: verify-data
    write-ampora-secrets:
      title: Verify that the Secret with the master key exists
      prose: The rebuild has installed the key from the snapshot.
      with:
        run: [kubectl, get, secret, '{{key_secret}}']
    load-tls:
      title: Verify that the Ingress TLS Secret exists
      prose: The rebuild has installed the certificate from the snapshot.
      with:
        run: [kubectl, get, secret, '{{tls_secret}}']
    apply-manifests:
      by: start
      title: Apply the manifests from the snapshot
    rollout:
      with:
        verify: null
    ready:
      by: health-check
      title: Run the health checks
    point-dns:
      by: cutover
      prose: Ensure {{hostname}} has an A/AAAA record pointing at the new cluster's public IP.
    log-in:
      after: update-system-file
    dashboard: {}
    agent-reconnects: {}
    small-rollout: {}
runbooks:
  ampora-federated:
    leave_out: [client-certificate]
