/** Options for loading a dump with the standard clients of PostgreSQL. */

/** Uses terse errors, because error details can include row data. */
export const PSQL = ['psql', '-Xq', '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse'];

export const PG_RESTORE = ['pg_restore', '--exit-on-error'];

export const MAINTENANCE_CLIENT = [...PSQL, '-At', '--dbname=postgres'];
