/** As `prove-plain-dump`, with 500,000 rows a table. Starting the engine and the server weighs more here. Mark: ≤ 0.8 ×. */
import { compareSixTables } from '../support/bench-postgres.ts';

await compareSixTables('small-dump', { rowsEach: 500_000, mark: 0.8 });
