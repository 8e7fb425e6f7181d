/**
 * Benchmarks the restore test of a gzipped plain dump with six indexed tables, against `zcat | psql` into a running
 * server. Goal: ≤ 0.7 ×.
 */
import { compareSixTables } from '../support/bench-postgres.ts';

await compareSixTables('plain-dump', { rowsEach: 1_000_000, mark: 0.7 });
