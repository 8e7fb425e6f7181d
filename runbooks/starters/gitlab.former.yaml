# Ids that earlier versions of this runbook had. Delete this file if no answers file or command line of yours names them.
runbooks:
  gitlab-restore:
    removed: [stop-again]
