# Parameter names that command lines may still use. Delete this file in your own copy.
runbooks:
  akko-full-cluster:
    renamed_values:
      kubeconfig: new_kubeconfig
      newest_query: data_newest_query
