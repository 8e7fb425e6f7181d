/** How the stock clients load a dump: in a `restore` step, and for the command `restore`. */

/** Terse, because the details of an error quote rows. */
export const PSQL = ['psql', '-Xq', '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse'];

export const PG_RESTORE = ['pg_restore', '--exit-on-error'];

export const MYSQL_LOAD_OPTIONS = ['--binary-mode', '--loose-skip-print-query-on-error', '--max-allowed-packet=1G'];
