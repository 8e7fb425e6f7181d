# How "blackstart system add --template veza" adopts this example. This file is not part of a copy of the example.
values:
  k8s_namespace:
    scan: namespace
  backend:
    scan: object-name
    named: ^deployment/.*backend
  replicas:
    scan: object
    named: ^deployment/.*backend
    field: spec.replicas
  selector:
    scan: object
    named: ^deployment/.*backend
    field: spec.selector.matchLabels
  app_secret:
    scan: object-name
    named: ^secret/.*secrets$
  pg_user:
    scan: database-user
  pg_admin:
    scan: database-admin
  health_url:
    ask: Backend health check URL
  users_min:
    set: '1'
  tables_min: keep
  impact:
    set: The service is disrupted
places:
  cluster: cluster
  db:
    database: veza
    engine: postgres
    tables: [users]
  db-admin:
    database: veza
    engine: postgres
    tables: [users]
# The backend's URL may not lead to the sandbox, so only the steps that name it request it.
works:
  The users are restored: {}
  All tables are present: {}
  All indexes are valid: {}
  All constraints are validated: {}
rebuild:
  runbook: veza-cluster-failover
  steps:
    really-gone: {}
    terraform-apply:
      by: fence
      title: Provision a new cluster and fence the primary region
      with:
        confirm: The new cluster is provisioned, and the primary region cannot accept writes.
    primary-region:
      by: fence
    make-namespace:
      by: install
      title: Install the config and secrets from the snapshot
      prose: The Secrets come from the snapshot, so Vault is not needed.
    restore-secrets:
      by: install
    apply-postgres:
      by: start-database
    start-restore:
      by: restore-db
    apply-backend:
      by: start
    count-users:
      by: health-check
      title: Run the health checks
    point-dns:
      by: cutover
    pods-run:
      after: update-system-file
      live: true
      prose: No pod may be pending or failing.
      with:
        kind: run
        on: cluster
        run: [kubectl, get, 'pods,services']
        expect:
          contains: '{{backend}}'
          not_matches: Pending|BackOff|Err|Unknown
        on_fail:
          retry: 3
          delay: 20s
        budget: 2m
    user-logs-in: {}
    uploads-there: {}
    backups-run: {}
runbooks:
  veza-node-failure:
    leave_out: [right-cluster, database-there]
  veza-deployment-rollback:
    leave_out:
      - right-cluster
      - fetch-code
      - name-commit
      - check-out
      - choose-image
      - push-kit-image
      - digest
      - agree-to-deploy
      - kit-follows
    steps:
      build:
        prose: Build the fix from your repository.
        with:
          kind: manual
          confirm: The image is built.
          budget: 15m
      push:
        prose: Push the image to your registry.
        with:
          kind: manual
          confirm: The image is pushed.
          budget: 5m
      set-image:
        prose: Deploy the new image.
        with:
          kind: manual
          confirm: '{{backend}} runs the new image.'
          budget: 10m
  veza-data-restore:
    leave_out:
      - right-cluster
      - choose-source
      - have-claim
      - start-reader
      - write-password
      - same-server
      - list-dumps
      - choose-dump
      - take-named
      - read-dump
      - dump-is-clean
      - keep-old-data
      - stop-reader
      - restore-moment
      - repair-rows
      - newest-row
    steps:
      agree-to-restore:
        prose: The database will be restored from its last backup before **{{damaged_since}}**.
      start-restore:
        prose: The backup is loaded next to the damaged database, which is kept under another name.
        with:
          kind: restore
          on: db
          before: '{{damaged_since}}'
          point_of_no_return: true
  veza-security-incident:
    leave_out: [right-cluster]
    steps:
      restore:
        prose: Use this system's restore runbook. The isolation stays in place.
        with:
          kind: manual
          when: restore_data == "yes"
          confirm: The database is restored from a backup that predates the breach.
          budget: 2h
      deploy:
        prose: Build and deploy the fix from your repository. The isolation stays in place.
        with:
          kind: manual
          when: deploy_fix == "yes"
          confirm: '{{backend}} has the fixed image.'
          budget: 30m
  veza-database-failover: It needs a standby database, which the rebuild does not restore.
  veza-point-in-time: The rebuild and the restore accept a point in time if the backup has a WAL archive.
  veza-tests: The nightly restore test and the rehearsal of the rebuild take its place.
