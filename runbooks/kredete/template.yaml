# How "blackstart system add --template kredete" adopts this example. This file is not part of a copy of the example.
places:
  dr-k8s: cluster
  dr-db:
    database: kredete
    engine: postgres
rebuild:
  runbook: kredete-full-recovery
  steps:
    terraform-apply:
      by: fence
      title: Apply the infrastructure and fence the primary region
      with:
        confirm: The infrastructure of the DR region is applied, and the primary region is stopped or fenced.
    restore-cluster:
      by: [restore-rds, provider-snapshot]
    restore-full-backup:
      by: restore-dr-db
      title: Restore the database from its backup
    newest-row:
      by: verify-data
      title: Check the restored data against the stored keys and passwords
    publish-database:
      prose: The rebuild replaces the database address in the namespace, but not in AWS.
      with:
        kind: manual
        confirm: Parameter Store has the endpoint of the restored database, or no application reads it there.
        budget: 5m
    restore-other-stores:
      prose: Vault and MongoDB are separate systems if they run in other namespaces.
    start-applications:
      by: start
    velero-restore:
      by: [velero, start]
      title: Restore a volume from the Velero backup
      prose: Velero restores only the volumes. The other resources come from the snapshot.
    smoke-test:
      before: hand-over
      prose: Run the tests from your copy of the repository.
      with:
        kind: manual
        confirm: The smoke tests pass in the DR region.
        budget: 15m
    cut-over:
      by: cutover
    back-up-here:
      after: update-system-file
runbooks:
  kredete-database-failover: It needs the standby database, which a scan of the namespace does not show.
  kredete-region-failover: It needs the standby region, which a scan of the namespace does not show.
