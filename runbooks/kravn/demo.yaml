# The sample data and answers for "blackstart demo kravn". This file is not part of a copy of the example.
runbook: kravn-sqlite
hostname: kravn.example.com
backup:
  format: sqlite
  database: kravn
restore:
  step: sqlite-copy
  target: copy
master_key: kravn_secret
local_steps: [sqlite-keep-earlier, sqlite-copy, verify-data, drop-sqlite-copy]
decisions:
  key_mode: secret
params:
  backup: '{{sample_backup}}'
  chart_version: 0.1.91
  users_min: 25
  audit_min: 200
  name: kravn
tables:
  users:
    rows: 25
    columns:
      id: number
      email: 'user#@example.com'
      role: admin
  teams:
    rows: 4
    columns:
      id: number
      name: 'Team #'
  servers:
    rows: 6
    columns:
      id: number
      plugin_config: '{}'
      auth_value: encrypted
  virtual_servers:
    rows: 3
    columns:
      id: number
      name: 'Endpoint #'
  plugins:
    rows: 2
    columns:
      id: number
      config: encrypted
  app_keyring:
    rows: 1
    columns:
      id: number
      wrapped_key: encrypted
  audit_log:
    rows: 200
    columns:
      prev_hash: previous-hash
      id: number
      ts: time
      category: auth
      action: login
      actor_id: '1'
      actor_email: user1@example.com
      actor_role: admin
      resource_type: session
      resource_id: 'session-#'
      outcome: success
      ip: 192.0.2.1
      details: '{}'
      hash: row-hash
