/** The improvement plan of a tabletop exercise can only be signed once each item has an owner and a due date. */
import { EngineError } from '../../../contract/errors.ts';
import type { ReportStatus } from '../../../contract/report-signature.ts';
import { pluralize } from '../../../contract/wording.ts';
import { readActionItems } from '../../audit-log/action-items/action-items.ts';
import { listActionItems } from '../../audit-log/action-items/reduce-action-items.ts';
import type { ReportedRun, ReportRecord } from './read-report.ts';

type Unassigned = NonNullable<ReportStatus['unassigned']>;

/** A revision that is already signed cannot change, so it accepts further signatures as it is. */
export function listUnassigned({ reader, clock }: ReportRecord, { view, runbook, history }: ReportedRun): Unassigned {
  const isSigned = history.revisions.some(({ current, signatures }) => current && signatures.length > 0);
  if (view.mode !== 'tabletop' || isSigned) return [];
  return listActionItems(readActionItems(reader), [runbook], clock.now())
    .filter(({ run, owner, due }) => run === view.id && (owner === null || due === null))
    .map(({ id, runbook: of, title, owner, due }) => ({ id, runbook: of, title, owner, due }));
}

export function refuseUnassigned(items: Unassigned = []): void {
  if (items.length === 0) return;
  const count = pluralize(items.length, 'action item lacks', 'action items lack');
  const names = items.map(({ id, title }) => `${id} (“${title}”)`).join(', ');
  throw new EngineError('refused', `The report cannot be signed, because ${count} an owner or a due date: ${names}.`, {
    hint: 'For each item, run: blackstart action-items change ID --owner NAME --due DATE --by NAME --reason TEXT',
  });
}
