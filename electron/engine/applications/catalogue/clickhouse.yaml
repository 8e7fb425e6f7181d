name: ClickHouse
documentation: https://clickhouse.com/docs/operations/backup
detect:
  images: [clickhouse, clickhouse-server]

layouts:
  # The output of the BACKUP statement is not a data directory.
  - file: \.backup$
    beside: ^metadata/
    says: <config>\s*<version>
    is_export: true
import:
  mounts: [/var/lib/clickhouse]
  # The default configuration only allows backups below this folder.
  path: /var/lib/clickhouse/backups/blackstart
  # While the image initialises, a temporary server listens on the loopback address.
  ready: clickhouse-client --host "$(hostname)" --query 'SELECT 1'
  run:
    - chown -R clickhouse "$1/.."
    - clickhouse-client --query "RESTORE ALL EXCEPT DATABASES system, information_schema, INFORMATION_SCHEMA FROM File('$1')"
    - rm -r "$1"
