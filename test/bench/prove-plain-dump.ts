/** The proof of a plain dump in gzip, of six tables with indexes, against `zcat | psql` into a running server. Mark: ≤ 0.7 ×. */
import { compareSixTables } from '../support/bench-postgres.ts';

await compareSixTables('plain-dump', { rowsEach: 1_000_000, mark: 0.7 });
