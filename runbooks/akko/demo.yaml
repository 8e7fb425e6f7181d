# The sample data and answers for "blackstart demo akko". This file is not part of a copy of the example.
runbook: akko-single-database
hostname: akko.customer.example
backup:
  format: postgres-plain
  database: superset_metadata
restore:
  step: recreate-database
  target: damaged-db
params:
  last_good: '{{sample_time}}'
  rows_min: 12
tables:
  logs:
    rows: 300
    columns:
      id: number
      action: dashboard
      dttm: time
  dashboards:
    rows: 12
    columns:
      id: number
      dashboard_title: 'Dashboard #'
  dbs:
    rows: 3
    columns:
      id: number
      database_name: 'warehouse_#'
      password: encrypted
