# Ids that earlier versions of this runbook had. Delete this file if no answers file or command line of yours names them.
runbooks:
  nextcloud-restore:
    checks: { dump-restores: backup-database, files-restore: backup-files }
    renamed: { empty-database: restore }
    removed: [stamp, dump-fits, scratch-create, scratch-login, scratch-start, load]
