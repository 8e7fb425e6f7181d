# How "blackstart system add --template kravn" adopts this example. This file is not part of a copy of the example.
values:
  key_secret:
    scan: key-secret
places:
  cluster: cluster
  postgres:
    database: .
    engine: postgres
    tables: [users, audit_log, plugins, servers]
    optional: true
  mysql:
    database: .
    engine: mysql
    tables: [users, audit_log, plugins, servers]
    optional: true
master_key: KRAVN_SECRET
health_check:
  name: Kravn finds its data
  path: /api/bootstrap
  contains: '"setupRequired":false'
rebuild:
  runbook: kravn-restore
  steps:
    pg-restore:
      by: restore-postgres
      title: Restore the backup (PostgreSQL)
    mysql-restore:
      by: restore-mysql
      title: Restore the backup (MySQL)
    pg-verify:
      before: verify-data
      title: Verify the administrator account and the audit hash chain
    mysql-verify:
      before: verify-data
      title: Verify the administrator account and the audit hash chain
    stop-writers:
      by: fence
      prose: Pause Argo CD or Flux in the old cluster, and scale Kravn to 0 or block user traffic to it.
    verify-data:
      by: verify-data
      title: Check for credentials that the key cannot decrypt
    write-secret:
      title: Verify that the Secret with KRAVN_SECRET exists
      prose: The rebuild has installed the key from the snapshot.
      with:
        pipe: null
        run: [kubectl, get, secret, '{{key_secret}}']
    kms-access:
      title: Restore KMS access if used
      with:
        confirm: Kravn uses no KMS, or can use the same KMS key from this cluster.
        evidence: null
    write-database-url:
      by: install
      title: Install the config and secrets, including DATABASE_URL
    make-namespace:
      by: install
    deploy:
      by: start
    answers:
      by: health-check
    log-in:
      after: update-system-file
      with:
        evidence: null
    credential-connects: {}
    own-audit-check: {}
  checks: [key-apart, dumps-sealed, dumps-few]
