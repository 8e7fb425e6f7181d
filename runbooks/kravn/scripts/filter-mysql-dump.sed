# Removes the statements of a mysqldump file that would write to the old database, or keep the data from replicas.
/^SET @@GLOBAL\.GTID_PURGED/{
  :more
  /;[[:space:]]*$/d
  N
  b more
}
/^SET @@SESSION\.SQL_LOG_BIN/Id
/^(\/\*![0-9]+ )?(USE|(CREATE|ALTER|DROP) DATABASE) /Id
