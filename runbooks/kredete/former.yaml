renamed_values:
  source_cluster: cluster
checks:
  terraform-environment: repository
  cluster-access: place-standby-k8s
runbooks:
  kredete-database-failover:
    renamed_values:
      region: primary_region
      rds_url: primary_rds_url
      ssm_url: primary_ssm_url
      k8s_context: standby_context
    renamed:
      api-rollouts: service-back
    removed:
      - origination-rollout
      - member-address
      - standby-address
      - take-db-password
      - new-primary
      - rollouts-in-primary-region
      - public-answers
      - cluster-answers
      - fence-old-primary
      - new-standby
  kredete-region-failover:
    renamed_values:
      region: standby_region
      rds_url: standby_rds_url
      ssm_url: standby_ssm_url
      k8s_context: standby_context
    renamed:
      services-serve: service-back
    removed:
      - look
      - back-up-here
      - replica-age
      - take-db-password
      - take-redis-password
      - move-name-synced
      - lifetime-holds
      - replica-engine
      - new-primary
  kredete-full-recovery:
    renamed_values:
      region: standby_region
      rds_url: standby_rds_url
      ssm_url: standby_ssm_url
      k8s_context: dr_context
    renamed:
      name-leads-here: service-back
    removed:
      - have-snapshot
      - database-holds
      - api-healthy
      - origination-healthy
      - partners-healthy
      - portal-healthy
      - admin-healthy
      - same-files
      - take-db-password
      - take-cluster-password
      - see-dns
      - smoke-kubeconfig
      - name-stays
      - fetch-full-backup
      - backups-listed
      - deployments-run
      - in-sync
      - look
      - drop-instance
