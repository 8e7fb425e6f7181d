/** The options with which the stock clients load a dump. */

/** Terse, because the details of an error quote rows. */
export const PSQL = ['psql', '-Xq', '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse'];

export const PG_RESTORE = ['pg_restore', '--exit-on-error'];

/** A collection may contain documents that are older than its validator. */
export const MONGORESTORE_OPTIONS = ['--stopOnError', '--bypassDocumentValidation'];
