/** The pack's page with each system's latest comparisons, which include the nightly ones, and today's acceptances. */
import { COMPARISON_TITLE, listComparisons, listDifferences } from '../../../contract/comparison-view.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';
import { pluralize, systemName } from '../../../contract/wording.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderPart } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { comparisonBlocks } from '../../reports/run-report/comparison-part.ts';
import { loadHome } from '../status/collect-home.ts';
import type { YearSources } from '../year/year-sources.ts';

/** Returns null if no system has a comparison. */
export async function buildComparisonsPage({
  folder,
  clock,
  own,
}: YearSources): Promise<{ paper: Paper; about: string } | null> {
  const { systems } = await loadHome(folder, clock.now(), own);
  const compared = systems
    .map(({ system, loadComparisons }) => ({ system, comparisons: listComparisons(loadComparisons()) }))
    .filter(({ comparisons }) => comparisons.length > 0);
  if (compared.length === 0) return null;
  const differences = compared.flatMap(({ comparisons }) => listDifferences(comparisons));
  const open = differences.filter(isOpenDifference).length;
  const scope = `${compared.length} of ${pluralize(systems.length, 'system', 'systems')}`;
  const about = `${scope}, on the day of this export: ${pluralize(open, 'open difference', 'open differences')}, ${differences.length - open} accepted.`;
  const parts = compared.flatMap(({ system, comparisons }) =>
    renderPart({ id: `system-${system}`, title: systemName(system), blocks: comparisonBlocks(comparisons) }),
  );
  return { about, paper: { title: COMPARISON_TITLE, body: [sheetHeader(COMPARISON_TITLE, about), ...parts] } };
}
