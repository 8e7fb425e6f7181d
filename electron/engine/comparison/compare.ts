/** Compares two measurements. No side effects. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import { noteNewerDatabases } from './database-newer.ts';
import { compareDatabases } from './databases/compare.ts';
import { compareFiles } from './files/compare.ts';
import type { Measurement } from './measurement.ts';
import type { Compared, Occasion } from './occasion.ts';
import { arrangeRows } from './rows.ts';
import { compareServices } from './services/compare.ts';
import { compareExposure } from './services/compare-exposure.ts';
import { compareSites } from './sites/compare.ts';

export function compareMeasurements(compared: Compared<Measurement>, occasion: Occasion): ComparisonRow[] {
  const data = [
    ...compareDatabases(partOf(compared, 'databases'), occasion),
    ...compareFiles(partOf(compared, 'files'), occasion),
  ];
  if (occasion.subject === 'backup') return arrangeRows([...data, ...noteNewerDatabases(compared, occasion)]);
  if (occasion.reference === 'backup') return arrangeRows(data);
  return arrangeRows([
    ...compareSites(partOf(compared, 'sites'), occasion),
    ...compareServices(partOf(compared, 'services'), occasion),
    ...compareExposure(compared, occasion),
    ...data,
  ]);
}

function partOf<Name extends keyof Measurement>(
  { expected, found, history }: Compared<Measurement>,
  name: Name,
): Compared<Measurement[Name]> {
  return { expected: expected[name], found: found[name], history: history.map((measurement) => measurement[name]) };
}
