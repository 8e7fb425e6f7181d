# The sample data and answers for "blackstart demo ampora". This file is not part of a copy of the example.
runbook: ampora-total-loss
hostname: ampora.acme.example
backup:
  format: pgbackrest
  database: ampora
restore:
  step: start-database
  target: db
local_steps: [have-backup, restore-database, count-tenants, newest-row, right-database, prove-key, tls-holds]
decisions:
  scope: total
  restore_way: pgbackrest
  tls_way: corporate
params:
  repository: '{{sample_backup}}'
  pg_data: '{{scratch.work.path}}'
  restore_to: '{{sample_time}}'
  hostname: ampora.acme.example
  health_url: https://ampora.acme.example
  pg_host: newdb.acme.example
  tenants_min: 8
  newest_query: SELECT max(created_at) FROM audit_events
tables:
  audit_events:
    rows: 300
    columns:
      id: number
      action: rollout
      created_at: time
  tenants:
    rows: 8
    columns:
      id: number
      name: 'Tenant #'
  credentials:
    rows: 8
    columns:
      id: number
      secret: encrypted
