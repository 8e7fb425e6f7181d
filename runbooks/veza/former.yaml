# Names of earlier releases, which command lines and answers files may still use.
renamed_values:
  commit: fix_commit
  backup: dump_file
checks:
  terraform-files: repo-files
  namespace-file: repo-files
  secrets-files: repo-files
  backend-files: repo-files
  frontend-files: repo-files
  standby-follows: standby-fresh
  wal-fresh: repository
  copy-here: newest-dump
  backup-fresh: newest-dump
  test-access: cluster-access
runbooks:
  veza-node-failure:
    removed: [none-failing]
  veza-database-failover:
    checks:
      tool-sed: tool-jq
    removed: [backend-rolled-out, integrity, standby-streams, take-database-url, volumes-are-new]
    renamed:
      service-back: service-answers
  veza-deployment-rollback:
    renamed:
      roll-back/*: '*'
      redeploy/*: '*'
      current-revision: health-fails
      healthy: service-answers
      healthy-again: service-answers
      rollback-ends: rolled-back
    removed: [roll-back, redeploy, commit-of-main, rolled-out, running-now]
  veza-redeploy-isolated:
    removed: [deployed-healthy]
  veza-cluster-failover:
    renamed:
      pre-recovery/*: '*'
      restore-data/agree-to-restore: agree-to-restore
      restore-data/start-restore: start-restore
      tell-concerned: tell-inside
      go-on: declare
      newest-row: count-users
      verify-backend: backend-answers
      verify-frontend: frontend-answers
      verify-authentication: authentication-answers
      service-answers: backend-answers
    removed:
      - pre-recovery
      - dr-there
      - rights-suffice
      - apply-secrets
      - apply-frontend
      - backend-rolled-out
      - frontend-rolled-out
      - start-loader
      - loader-ready
      - make-backup-folder
      - copy-dump
      - restore-data
      - restore-data/*
      - take-dns-key
      - postgres-ready
      - services-there
  veza-cluster-failover-drill:
    removed:
      - backup-whole
      - uploads-there
      - backups-run
      - primary-region
      - tell-on-call
      - tell-leaders
      - tell-managers
      - tell-inside
      - tell-concerned
      - tell-status-page
      - longer-than-an-hour
      - tell-customers
      - tell-resolved
  veza-data-restore:
    renamed:
      restore-dump/*: '*'
      pre-recovery/*: '*'
      tell-concerned: tell-inside
      go-on: declare
      stop-backend: stop-writes
      start-backend: resume
      service-back: service-answers
    removed:
      - pre-recovery
      - backup-whole
      - repository-whole
      - credentials-work
      - dr-there
      - rights-suffice
      - restore-dump
      - resumed
      - take-newest
      - reader-ready
      - database-answers
      - old-data-kept
      - restored
      - count-tables
      - integrity
      - newest-row
      - backend-serves
  veza-restore-isolated:
    removed:
      - affected-data
      - pre-recovery/*
      - start-backend
      - service-answers
      - resume
      - service-back
      - root-cause
      - longer-than-an-hour
      - tell-on-call
      - tell-leaders
      - tell-managers
      - tell-inside
      - tell-status-page
      - tell-customers
      - tell-resolved
  veza-point-in-time:
    renamed:
      carry-over: start-restore
      count-recovered: dump-restores
      promoted: replay-wal
    removed:
      - take-password
      - start-from-repository
      - start-from-base
      - newest-row
      - count-production
      - backend-serves
      - stop-recovered
  veza-point-in-time-data:
    removed: [stop-backend, start-backend, service-answers]
  veza-security-incident:
    removed: [images-running, take-new-role, take-new-url]
  veza-tests:
    renamed:
      integrity: count-users
      remove-drill: remove-namespace
    removed:
      - empty-namespace
      - sum-backup
      - healthy
      - server-ready
      - count-tables
      - read-tables
      - newest-row
      - verify-backend
      - verify-frontend
      - verify-authentication
      - data-count
  veza-rollback-test:
    renamed:
      document: rollback-time
