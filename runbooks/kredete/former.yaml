# Parameter names that command lines may still use. Delete this file in your own copy.
renamed_values:
  source_cluster: cluster
runbooks:
  kredete-database-failover:
    renamed_values:
      region: primary_region
      rds_url: primary_rds_url
      ssm_url: primary_ssm_url
      k8s_context: standby_context
  kredete-region-failover:
    renamed_values:
      region: standby_region
      rds_url: standby_rds_url
      ssm_url: standby_ssm_url
      k8s_context: standby_context
  kredete-full-recovery:
    renamed_values:
      region: standby_region
      rds_url: standby_rds_url
      ssm_url: standby_ssm_url
      k8s_context: dr_context
