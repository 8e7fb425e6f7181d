/** The pack's list of open action items. */
import { h } from 'hastscript';
import { pluralize } from '../../../contract/wording.ts';
import type { YearReport } from '../../../contract/year.ts';
import { statusMark } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderTable } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import type { OpenItem } from '../year/open-items.ts';
import { nameSystems } from '../year/year-page.ts';

const CSS = '.items{margin-top:1rem} .items p{margin:0;overflow-wrap:anywhere}';

export function countOpenItems(items: readonly OpenItem[]): string {
  const overdue = items.filter(({ overdue_days }) => overdue_days > 0).length;
  return items.length === 0
    ? 'No action items were open.'
    : `${pluralize(items.length, 'open action item', 'open action items')}, ${overdue} overdue.`;
}

export function actionItemsPaper(summary: YearReport, items: readonly OpenItem[]): Paper {
  const title = `Action items open on ${summary.to}`;
  const rows = items.map((item) => {
    const { id, runbook, run, description, action, severity, owner, due, overdue_days, status } = item;
    const details = [description, action, `${runbook}/${id}${run === null ? '' : `, from run ${run}`}`];
    return [
      h('div', [h('p', item.title), ...details.flatMap((text) => (text === null ? [] : h('p.quiet', text)))]),
      nameSystems(summary, item.system),
      severity,
      owner,
      due,
      overdue_days > 0 ? statusMark('bad', 'overdue') : status,
    ];
  });
  const head = ['Action item', 'System', 'Severity', 'Owner', 'Due', 'Status'];
  const table = rows.length === 0 ? [] : [renderTable(head, rows, 'items')];
  return { title, body: [sheetHeader(title, countOpenItems(items)), ...table], css: CSS };
}
