# Ids that earlier versions of this runbook had. Delete this file if no answers file or command line of yours names them.
runbooks:
  postgres-restore:
    checks: { dump-restores: backup-database }
    renamed: { text-whole: dump-whole, replace-database: restore }
    removed: [stamp, find-format, text-fits, scratch-roles, scratch-text-roles, create, load, load-text]
