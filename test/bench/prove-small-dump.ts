/**
 * Same as `prove-plain-dump`, but with 500,000 rows per table, so engine and server startup matter more. Goal: ≤ 0.8 ×.
 */
import { compareSixTables } from '../support/bench-postgres.ts';

await compareSixTables('small-dump', { rowsEach: 500_000, mark: 0.8 });
