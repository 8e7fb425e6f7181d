/** Tells a plain copy of a database file from one that `.backup` or `VACUUM INTO` wrote, whose counters start over. */

/** The header has the change counter, the page counts and the schema cookie here. */
export const fileVersionOf = (header: Buffer): string => header.toString('hex', 24, 44);
