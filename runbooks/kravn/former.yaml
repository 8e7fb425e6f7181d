# Names that older command lines and answers files may use. Delete this file in your own copy.
checks:
  postgres-backup: backup-postgres
  mysql-backup: backup-mysql
  sqlite-backup: backup-sqlite
  key-escrow: key-kravn-secret
  tool-postgres: tool-pg-restore
  tool-tail: tool-mysql
  tool-perl: tool-bash
  tool-sqlite: tool-sqlite3
  tool-createdb: tool-psql
  tool-env: tool-mysql
  tool-sed: tool-mysql
  tool-tr: tool-mysql
  tool-dd: tool-mysql
  place-helper: place-cluster
  backup-job-ran: backup-cronjob
  ha-replicas: high-availability
  ha-external-database: high-availability
  ha-shared-store: high-availability
  ha-store-wired: high-availability
  ha-stable-secret: high-availability
  ha-zones: high-availability
runbooks:
  kravn-postgres:
    renamed:
      verify-data: pg-verify
  kravn-mysql:
    renamed:
      verify-data: mysql-verify
  kravn-restore:
    renamed:
      log-in-sqlserver: log-in
      pg-export: pg-verify
      mysql-export: mysql-verify
    removed:
      - pg-create
      - mysql-create
      - sqlite-export
      - prove-key
      - key-opens-canary
      - have-key
      - take-pg-password
      - pg-dump-whole
      - take-mysql-password
      - mysql-dump-whole
      - pg-count
      - mysql-count
      - sqlite-count
      - pg-chain
      - mysql-chain
      - sqlite-chain
      - sqlserver-chain
      - pg-sample
      - mysql-sample
      - sqlite-sample
      - take-key
      - take-database-url
      - sqlite-sum
      - sqlite-clean
      - render
      - pods-up
      - ready
      - pg-chain-again
      - mysql-chain-again
      - check-replicas
      - check-store
      - check-stable-secret
      - ha-checklist
      - drop-mysql
      - pin-cluster
      - sqlite-copy-log
      - sqlite-merge-log
      - pg-right-host
      - mysql-right-host
      - sqlserver-right-host
      - sqlite-folder
      - sqlite-upload
      - sqlite-rename
      - sqlite-keep
