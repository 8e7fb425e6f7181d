/** The pack's pages about the day of the export: the findings, and the comparisons behind them. */
import { COMPARISON_TITLE, listComparisons } from '../../../contract/comparison-view.ts';
import { describeFinding, type Finding, findingsFor, isOpen, labelOf, nameOwners } from '../../../contract/findings.ts';
import { pluralize, systemName } from '../../../contract/wording.ts';
import { statusMark } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderPart, renderTable } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { comparisonBlocks } from '../../reports/run-report/comparison-part.ts';
import type { JudgedSystem } from '../status/system-row.ts';

interface StatusPage {
  path: string;
  paper: Paper;
  about: string;
}

const CSS = `
.findings{margin-top:1rem;table-layout:fixed} .findings td{overflow-wrap:anywhere}
.findings th:is(:nth-child(1),:nth-child(2)){width:7.5rem} .findings th:last-child{width:5.5rem}
`;

export function findingsPage(all: readonly Finding[]): StatusPage {
  const findings = findingsFor('audit-pack', all);
  const open = findings.filter(isOpen).length;
  const accepted = findings.filter((one) => one.accepted !== undefined).length;
  const notes = pluralize(findings.length - open - accepted, 'note', 'notes');
  const about = `On the day of this export: ${open} open, ${accepted} accepted, ${notes}.`;
  const rows = findings.map((finding) => [
    isOpen(finding) ? statusMark(finding.level === 'not-ready' ? 'bad' : 'care', labelOf(finding)) : labelOf(finding),
    nameOwners(finding),
    describeFinding(finding),
    (finding.accepted?.at ?? finding.since)?.slice(0, 10) ?? null,
  ]);
  const table = rows.length === 0 ? [] : [renderTable(['Status', 'System', 'Finding', 'Since'], rows, 'findings')];
  const title = 'Findings';
  return { path: 'findings.html', about, paper: { title, body: [sheetHeader(title, about), ...table], css: CSS } };
}

/** Returns null if no system has a comparison. */
export function comparisonsPage(systems: readonly JudgedSystem[]): StatusPage | null {
  const compared = systems
    .map(({ system, loadComparisons }) => ({ system, comparisons: listComparisons(loadComparisons()) }))
    .filter(({ comparisons }) => comparisons.length > 0);
  if (compared.length === 0) return null;
  const about = `The latest comparisons of ${compared.length} of ${pluralize(systems.length, 'system', 'systems')}.`;
  const parts = compared.flatMap(({ system, comparisons }) =>
    renderPart({ id: `system-${system}`, title: systemName(system), blocks: comparisonBlocks(comparisons) }),
  );
  const title = COMPARISON_TITLE;
  return { path: 'comparisons.html', about, paper: { title, body: [sheetHeader(title, about), ...parts] } };
}
