# The sample data and answers for "blackstart demo veza". This file is not part of a copy of the example.
runbook: veza-database-restore
hostname: veza.example
backup:
  format: postgres-custom
  database: veza_db
restore:
  step: start-restore
  target: db
  client:
    target: helper
    folder: /backups/postgres
local_steps: [nobody-writes, list-dumps, read-dump, keep-old-data, start-restore, count-users, newest-row]
decisions:
  which_dump: newest
params:
  api_server: https://kubernetes.veza.example
  health_url: https://veza.example/health
  damaged_since: '{{sample_time}}'
  users_min: 250
  reader: demo
tables:
  users:
    rows: 250
    columns:
      id: number
      email: 'user#@example.com'
      created_at: time
  api_keys:
    rows: 10
    columns:
      id: number
      secret: encrypted
