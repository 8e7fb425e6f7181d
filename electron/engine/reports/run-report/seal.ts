/** Renders the footer of a report's first page: the signatures and a checkpoint for verifying the audit log. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { Report } from '../../../contract/report.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { qrPicture } from '../../base/document/qr-picture.ts';
import { signerTitle } from './trust-parts.ts';

export function seal({
  approval,
  people,
  integrity: { checkpoint },
  identity,
  exercise,
  generated_at,
  generated_with,
}: Report): Element {
  // Small teams may have no witness or compliance officer, and blank lines would look like missing signatures.
  const others = ['witness', 'compliance-officer'].filter((role) =>
    people.some(({ part }) => part === role.replace('-', ' ')),
  );
  const wanted = ['operator', ...others];
  const roles = [...wanted, ...approval.signatures.map(({ role }) => role).filter((role) => !wanted.includes(role))];
  const line = (role: string): Element => {
    const signature = approval.signatures.find((one) => one.role === role);
    return h('div', [
      h('div', { class: 'sig' }, signature?.name ?? ''),
      h(
        'span',
        { class: 'quiet' },
        signature === undefined
          ? `${signerTitle(role, identity.type)}, not signed`
          : `${signerTitle(role, identity.type)}, signed ${formatUtcDateTime(signature.at)}`,
      ),
    ]);
  };
  const scenario = exercise?.plan.scenario;
  const source = scenario === undefined ? `Runbook ${identity.runbook.id}` : `Scenario ${scenario}`;
  const status =
    approval.revision.issued_at === null
      ? `Draft of revision ${approval.revision.number}`
      : `Revision ${approval.revision.number}, issued ${formatUtcDateTime(approval.revision.issued_at)}`;
  return h('div', { class: 'foot' }, [
    h('div', { class: 'seal' }, [
      ...(checkpoint === null ? [] : [qrPicture(checkpoint.note, 'QR code of the signed audit log checkpoint')]),
      h('div', { class: 'grow' }, [
        h('div', { class: 'signatures' }, roles.map(line)),
        ...(checkpoint === null
          ? []
          : [
              h('p', [
                h(
                  'span',
                  { class: 'quiet' },
                  `Checkpoint of ${checkpoint.size} entries${exercise == null ? '' : ', for detecting later changes (also in the QR code)'}: `,
                ),
                h('span', { class: 'words' }, `${checkpoint.size} ${checkpoint.words}`),
              ]),
            ]),
      ]),
    ]),
    h(
      'p',
      { class: 'small quiet' },
      `${source}, SHA-256 ${identity.runbook.sha256.slice(0, 16)}…  ·  ${status}  ·  Blackstart ${generated_with}, generated ${formatUtcDateTime(generated_at)}`,
    ),
  ]);
}
