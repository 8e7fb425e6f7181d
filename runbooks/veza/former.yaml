# Parameter names that command lines may still use. Delete this file in your own copy.
renamed_values:
  commit: fix_commit
  backup: dump_file
