/** Lists the problems that escrowed keys had at the end of a reporting period, as `keys status` showed them then. */
import { DAY_MS } from '../../../contract/wording.ts';
import type { YearReport } from '../../../contract/year.ts';
import { listKeyProblems } from '../../keys/register/key-problems.ts';
import type { YearSources } from './year-sources.ts';

export function withKeyGaps(year: YearReport, { folder, clock }: YearSources): YearReport {
  const end = Date.parse(year.to) + DAY_MS - 1;
  const { view } = folder.escrow(end < clock.now() ? end : undefined);
  const gaps = listKeyProblems(view.keys).map(({ key, text }) => ({
    kind: 'key' as const,
    system: key,
    text: `Key ${key}: ${text}`,
  }));
  return { ...year, gaps: [...gaps, ...year.gaps] };
}
