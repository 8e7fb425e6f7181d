/** As `prove-plain-dump`, with 500,000 rows in all, where starting the engine and the server weighs most. Mark: ≤ 0.8 ×. */
import { compareSixTables } from '../support/bench-postgres.ts';

await compareSixTables('small-dump', { rowsEach: 83_334, mark: 0.8 });
