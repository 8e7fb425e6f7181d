# Names that older command lines and answers files may use. Delete this file in your own copy.
checks:
  dump-restores: backup-damaged
  superset-dump-holds: backup-damaged
  dump-in-cold-storage: backup-damaged
  server-runs: place-damaged-db
  infra-dumps: backup-keycloak
  infra-dumps-restore: backup-keycloak
  infra-cold: backup-keycloak
  data-dumps: backup-data
  data-dumps-restore: backup-data
  data-cold: backup-data
runbooks:
  akko-single-database:
    checks:
      tool-jq: backup-damaged
      tool-aws: backup-damaged
      tool-gzip: backup-damaged
    removed:
      - scratch-cluster-only
      - pin-cluster
      - find-dump
      - pull-dump
      - dump-from-kit
      - dump-whole
      - table-in-dump
      - dump-time
      - note-replicas
      - nobody-connected
      - note-owner
      - keep-damaged
      - import-dump
      - count-rows
      - newest-row
      - consumer-up
      - remove-access
  akko-full-cluster:
    renamed_values:
      kubeconfig: new_kubeconfig
      newest_query: data_newest_query
    # Only the approval of the last database counts for all eight.
    renamed:
      replay-data/recreate-database: replay-databases
      tell-restored: tell-rebuilt
    removed:
      - scratch-cluster-only
      - pin-cluster
      - nodes-ready
      - backups-known
      - volumes-bound
      - accounts-there
      - note-consumers
      - pull-dumps
      - dumps-from-kit
      - keep-databases
      - newest-row
      - rewind-warehouse
      - deployments-up
      - pods-well
      - take-dns-key
      - other-names-moved
      - remove-alias
      - replay-keycloak
      - replay-keycloak/*
      - replay-airflow
      - replay-airflow/*
      - replay-openmetadata
      - replay-openmetadata/*
      - replay-superset
      - replay-superset/*
      - replay-mlflow
      - replay-mlflow/*
      - replay-polaris
      - replay-polaris/*
      - replay-aden
      - replay-aden/*
      - replay-data
      - replay-data/*
  akko-ransomware:
    renamed:
      rebuild-cluster/tell-restored: tell-rebuilt
      password-later: password-is-new
      search-cold-trail: sum-up-trail
      show-suspension: still-suspended
    removed:
      - scratch-cluster-only
      - pin-cluster
      - take-login
      - end-sessions
      - is-suspended
      - copy-receipts
      - digest-of-list
      - copy-same
      - hand-over
      - remove-marks
      - remove-access
  akko-verification:
    checks:
      tool-kubectl: cronjobs-green
      tool-jq: cronjobs-green
      schedules-set: cronjobs-green
      tool-aws: audit-worm
      program-rotate: rotate-whole
      velero-schedule: velero-backup
      velero-in-store: velero-backup
      infra-local-retention: local-retention
      data-local-retention: local-retention
      volume-snapshots: velero-holds
      catalog-config: velero-holds
      helm-releases: velero-holds
    removed: [velero-age, ask-schedules, ask-wal, ask-programs, drill-log]
