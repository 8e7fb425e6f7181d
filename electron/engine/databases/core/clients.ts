/** Options for loading a dump with the standard database clients. */

/** Uses terse errors, because error details can include row data. */
export const PSQL = ['psql', '-Xq', '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse'];

export const PG_RESTORE = ['pg_restore', '--exit-on-error'];

/** Bypasses validation, because a collection can contain documents that predate its validator. */
export const MONGORESTORE_OPTIONS = ['--stopOnError', '--bypassDocumentValidation'];
