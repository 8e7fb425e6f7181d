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
      ? `${vkey} (registered ${formatReportDateTime(enrolled_at) ?? ''}, after the ${type === 'tabletop' ? 'exercise' : 'incident'} started)`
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
        'Compliance sign-off',
        a.compliance === null
          ? statusMark('care', 'not signed')
          : `${a.compliance.name}, ${formatReportDateTime(a.compliance.at) ?? ''}`,
      ],
      ...(exercise?.plan.scenario === undefined ? [['Runbook reviewed', a.reviewed] as const] : []),
      ['Retention', withAttribution(a.retention, said['approval.retention'])],
      ['Next test due', withAttribution(formatReportDateTime(a.next_due), said['approval.next_due'])],
      [
        'Revision',
        issued_at === null
          ? `draft of revision ${number}, not signed yet`
          : `${number}, issued ${formatReportDateTime(issued_at) ?? ''}`,
      ],
    ]),
    { kind: 'title', text: 'Signatures on this revision' },
    {
      kind: 'table',
      head: ['Role', 'Name', 'Time', 'Key'],
      rows: rows(a.signatures),
      none: 'This revision has not been signed.',
    },
    ...a.earlier.flatMap((revision): ReportBlock[] => [
      { kind: 'title', text: `Signatures on revision ${revision.number} (superseded)` },
      {
        kind: 'text',
        quiet: true,
        text: `Issued ${formatReportDateTime(revision.issued_at) ?? ''}, SHA-256 ${revision.sha256}. These signatures are valid for that revision only.`,
      },
      {
        kind: 'table',
        head: ['Role', 'Name', 'Time', 'Key'],
        rows: rows(revision.signatures),
        none: 'No signatures.',
      },
    ]),
    { kind: 'title', text: 'Corrections' },
    {
      kind: 'table',
      head: ['Time', 'By', 'Field', 'Old value', 'New value', 'Reason'],
      rows: a.corrections.map((c) => [formatReportDateTime(c.at), c.by, c.field, c.was, c.now, c.reason ?? '–']),
      none: 'No corrections.',
    },
  ];
}

export function integrityPart({ integrity: i }: Report): ReportBlock[] {
  const { clock, checkpoint } = i;
  const ms = (value: number | null): string | null => (value === null ? null : `${(value / 1000).toFixed(3)} s`);
  const drift =
    clock.wall_ms === null || clock.monotonic_ms === null
      ? null
      : `wall clock ${ms(clock.wall_ms) ?? ''}, monotonic clock ${ms(clock.monotonic_ms) ?? ''}, difference ${ms(clock.wall_ms - clock.monotonic_ms) ?? ''}`;
  return [
    pairs([
      ['Reference clock', clock.source],
      ['Clock offset', clock.offset_s === null ? null : `${clock.offset_s} s`],
      ['Duration cross-check', drift],
      ['Chain head', `${i.head.size} entries, ${i.head.hash}`],
      [
        'Verified',
        i.verified === null
          ? 'not by this report; use the evidence bundle to verify'
          : i.verified
            ? statusMark('good', 'all entries')
            : statusMark('bad', 'failed; for details, run: blackstart audit-log verify'),
      ],
      ...(i.device_key === undefined ? [] : [['Device key protection', i.device_key] satisfies [string, string]]),
      ['Masked secrets', formatList(i.masked)],
    ]),
    ...(checkpoint === null
      ? [{ kind: 'text' as const, text: 'No checkpoint has been signed yet.' }]
      : checkpointBlocks(checkpoint)),
    { kind: 'title', text: 'Audit log witnesses' },
    {
      kind: 'table',
      head: ['Witness', 'Entries', 'Time'],
      rows: i.witnessed.map(({ name, size, at }) => [name, size, formatReportDateTime(at)]),
      none: 'None. No other laptop or person has signed a checkpoint.',
    },
    { kind: 'title', text: 'Checkpoints in this run' },
    {
      kind: 'table',
      head: ['Entry', 'Time', 'Reason'],
      rows: i.checkpoints.map(({ seq, at, reason }) => [
        seq,
        formatReportDateTime(at),
        describeCheckpointReason(reason),
      ]),
      none: 'None.',
    },
    { kind: 'title', text: 'Audit log signing keys' },
    {
      kind: 'table',
      head: ['Owner', 'Verifier key'],
      rows: i.signatures.map(({ what, key }) => [what, key]),
      none: 'None.',
    },
    { kind: 'title', text: 'Clock changes' },
    {
      kind: 'table',
      head: ['Time', 'Change'],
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
    { kind: 'qr', text: note, label: 'QR code of the signed checkpoint', words: `${size} ${words}` },
    pairs([
      ['Root hash', hash],
      ['Checkpoint words', `${size} ${words}`],
    ]),
    {
      kind: 'text',
      quiet: true,
      text: 'Store this page separately from this laptop. To verify later that the audit log has not been altered, enter the number and words, or provide an image of the QR code, under Settings or with "blackstart audit-log match".',
    },
  ];
}
