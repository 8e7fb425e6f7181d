/** Renders sections 13 and 14: the signatures and the integrity evidence for the audit log. */
import type { Report } from '../../../contract/report.ts';
import type { ReportSignature } from '../../../contract/report-signature.ts';
import { formatBytes, capitalize } from '../../../contract/wording.ts';
import {
  formatReportDateTime,
  formatList,
  statusMark,
  withAttribution,
  type ReportBlock,
  type ReportCell,
  pairs,
} from '../../base/document/block.ts';

/** Converts `compliance-officer` to `Compliance officer`. */
export function roleTitle(role: string): string {
  return capitalize(role.replaceAll('-', ' '));
}

/** The operator of a tabletop exercise is called the facilitator. */
export function signerTitle(role: string, type: Report['identity']['type']): string {
  return role === 'operator' && type === 'tabletop' ? 'Facilitator' : roleTitle(role);
}

function signatureRow(
  { name, role, at, enrolled_at, vkey }: ReportSignature,
  { activation, identity: { type } }: Report,
): ReportCell[] {
  const outage = activation.outage_at;
  const late = outage !== null && Date.parse(enrolled_at) > Date.parse(outage);
  return [
    signerTitle(role, type),
    name,
    formatReportDateTime(at),
    late
      ? `${vkey} (enrolled ${formatReportDateTime(enrolled_at) ?? ''}, after the ${type === 'tabletop' ? 'exercise' : 'outage'} began)`
      : vkey,
  ];
}

export function approvalPart(report: Report): ReportBlock[] {
  const { approval: a, said, exercise } = report;
  const { number, issued_at } = a.revision;
  const rows = (signatures: readonly ReportSignature[]) =>
    signatures.map((signature) => signatureRow(signature, report));
  return [
    pairs([
      ['Author', withAttribution(a.author, said['approval.author'])],
      ['Reviewer', withAttribution(a.reviewer, said['approval.reviewer'])],
      [
        'Sign-off by compliance',
        a.compliance === null
          ? statusMark('care', 'not given')
          : `${a.compliance.name}, ${formatReportDateTime(a.compliance.at) ?? ''}`,
      ],
      ...(exercise?.plan.scenario === undefined ? [['Runbook reviewed', a.reviewed] as const] : []),
      ['Retention', withAttribution(a.retention, said['approval.retention'])],
      ['Next test due', withAttribution(formatReportDateTime(a.next_due), said['approval.next_due'])],
      [
        'Revision',
        issued_at === null
          ? `draft of revision ${number}, not signed yet`
          : `${number} of ${formatReportDateTime(issued_at) ?? ''}`,
      ],
    ]),
    { kind: 'title', text: 'Signatures of this revision' },
    {
      kind: 'table',
      head: ['Role', 'Name', 'At', 'Key'],
      rows: rows(a.signatures),
      none: 'Nobody has signed this revision.',
    },
    ...a.earlier.flatMap((revision): ReportBlock[] => [
      { kind: 'title', text: `Signatures of revision ${revision.number}, which this revision replaces` },
      {
        kind: 'text',
        quiet: true,
        text: `Issued ${formatReportDateTime(revision.issued_at) ?? ''}, SHA-256 ${revision.sha256}. These signatures are valid for that revision only.`,
      },
      {
        kind: 'table',
        head: ['Role', 'Name', 'At', 'Key'],
        rows: rows(revision.signatures),
        none: 'Nobody signed it.',
      },
    ]),
    { kind: 'title', text: 'Corrections' },
    {
      kind: 'table',
      head: ['At', 'By', 'Field', 'Before', 'Now', 'Reason'],
      rows: a.corrections.map((c) => [formatReportDateTime(c.at), c.by, c.field, c.was, c.now, c.reason ?? '–']),
      none: 'Nothing was corrected.',
    },
  ];
}

export function integrityPart({ integrity: i }: Report): ReportBlock[] {
  const { clock, checkpoint } = i;
  const ms = (value: number | null): string | null => (value === null ? null : `${(value / 1000).toFixed(3)} s`);
  const drift =
    clock.wall_ms === null || clock.monotonic_ms === null
      ? null
      : `wall clock ${ms(clock.wall_ms) ?? ''}, time since boot ${ms(clock.monotonic_ms) ?? ''}, difference ${ms(clock.wall_ms - clock.monotonic_ms) ?? ''}`;
  return [
    pairs([
      ['Clock compared with', clock.source],
      ['Clock offset', clock.offset_s === null ? null : `${clock.offset_s} s`],
      ['Duration by two clocks', drift],
      ['Chain head', `${i.head.size} entries, ${i.head.hash}`],
      [
        'Verified',
        i.verified === null
          ? 'not by this report; verify it with the evidence bundle'
          : i.verified
            ? statusMark('good', 'every entry')
            : statusMark('bad', 'no; for details, run: blackstart record verify'),
      ],
      ...(i.device_key === undefined
        ? []
        : [['Protection of this laptop’s key', i.device_key] satisfies [string, string]]),
      ['Hidden secrets', formatList(i.masked)],
    ]),
    ...(checkpoint === null
      ? [{ kind: 'text' as const, text: 'No checkpoint was signed yet.' }]
      : checkpointBlocks(checkpoint)),
    { kind: 'title', text: 'Witnesses of the record' },
    {
      kind: 'table',
      head: ['Witness', 'Entries', 'At'],
      rows: i.witnessed.map(({ name, size, at }) => [name, size, formatReportDateTime(at)]),
      none: 'None: no other laptop or person has signed a checkpoint.',
    },
    { kind: 'title', text: 'Checkpoints in this run' },
    {
      kind: 'table',
      head: ['Entry', 'At', 'Reason'],
      rows: i.checkpoints.map(({ seq, at, reason }) => [
        seq,
        formatReportDateTime(at),
        describeCheckpointReason(reason),
      ]),
      none: 'None.',
    },
    { kind: 'title', text: 'Keys that sign this record' },
    {
      kind: 'table',
      head: ['Whose', 'Verifier key'],
      rows: i.signatures.map(({ what, key }) => [what, key]),
      none: 'None.',
    },
    { kind: 'title', text: 'Clock changes' },
    {
      kind: 'table',
      head: ['Time', 'What'],
      rows: clock.events.map(({ at, what }) => [formatReportDateTime(at), what]),
      none: 'None.',
    },
    { kind: 'title', text: 'Attachments' },
    {
      kind: 'table',
      head: ['Name', 'Size', 'SHA-256', 'By'],
      rows: i.attachments.map((a) => [a.name, formatBytes(a.size), a.sha256, a.by]),
      none: 'None.',
    },
  ];
}

/**
 * The stored reason is either free text or an event type. An event type such as `step.approved` becomes `Step
 * approved`.
 */
function describeCheckpointReason(reason: string): string {
  return /^[a-z]+\.[a-z-]+$/u.test(reason) ? roleTitle(reason.replace('.', ' ')) : reason;
}

function checkpointBlocks({ size, hash, words, note }: NonNullable<Report['integrity']['checkpoint']>): ReportBlock[] {
  return [
    { kind: 'title', text: `Checkpoint of ${size} entries` },
    { kind: 'qr', text: note, label: 'The signed checkpoint as a QR code', words: `${size} ${words}` },
    pairs([
      ['Root', hash],
      ['In words', `${size} ${words}`],
    ]),
    {
      kind: 'text',
      quiet: true,
      text: 'Keep this page outside of this laptop. Later, it shows whether the record is still unchanged: type the number and the words, or use a picture of the code, in the window under This laptop or with "blackstart record match".',
    },
  ];
}
