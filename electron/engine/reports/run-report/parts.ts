/** Renders the 14 report sections in the order defined in `contract/report.ts`. */
import { HOT_WASH_PARTS, HOT_WASH_QUESTIONS } from '../../../contract/after-action.ts';
import type { Report } from '../../../contract/report.ts';
import {
  formatReportDateTime,
  formatList,
  statusMark,
  formatSpan,
  withAttribution,
  formatReportTime,
  type ReportBlock,
  type ReportCell,
  type StatusMark,
  type ReportPart,
  pairs,
} from '../../base/document/block.ts';
import { systemName, formatBytes, pluralize } from '../../../contract/wording.ts';
import { executionPart } from './execution-part.ts';
import { summaryParts } from './summary-parts.ts';
import { takenOverPart } from './taken-over-part.ts';
import { approvalPart, integrityPart } from './trust-parts.ts';
import { people } from './people-part.ts';
import { results } from './results-part.ts';
import { startCorrectionRows } from '../../../contract/start-correction.ts';
import { rebuildParts } from './rebuild-part.ts';
import { healthParts } from './health-part.ts';
import { comparisonParts } from './comparison-part.ts';
import { siteScreenshotParts } from './site-screenshot.ts';
import { walkStepParts } from './walk-parts.ts';
import { nameResult } from '../../../contract/results.ts';

export const REPORT_TYPE_TITLES: Readonly<Record<Report['identity']['type'], string>> = {
  live: 'Live recovery',
  rehearsal: 'Rehearsal',
  tabletop: 'Tabletop exercise',
  'restore test': 'Restore test',
  'escrow verification': 'Escrow verification',
};

/** The JSON report keeps its released value for an untested backup. */
function describeLevel({ level, is_read_only }: Report['data']['backups'][number]): string {
  if (is_read_only === true) return 'read in full, not extracted';
  return level === 'not proven' ? 'not verified' : level;
}

export function reportParts(report: Report): ReportPart[] {
  return [
    ...walkStepParts(report),
    ...healthParts(report),
    ...comparisonParts(report),
    ...summaryParts(report),
    ...rebuildParts(report),
    ...siteScreenshotParts(report),
    part(1, 'Identity', identity(report)),
    part(2, 'Scope', scope(report)),
    part(3, 'Objectives', objectives(report)),
    part(4, 'People', people(report)),
    part(5, 'Activation', activation(report)),
    part(6, 'Readiness', readiness(report)),
    part(7, 'Execution', executionPart(report)),
    ...(report.taken_over === undefined
      ? []
      : [
          {
            id: 'taken-over',
            title: 'Takeover from another laptop',
            blocks: takenOverPart(report, report.taken_over),
          },
        ]),
    part(8, 'Data', data(report)),
    part(9, 'Results', results(report)),
    part(10, 'Communications', communications(report)),
    part(11, 'Action items', findings(report)),
    part(12, 'Recovery keys', escrow(report)),
    part(13, 'Approval', approvalPart(report)),
    part(14, 'Integrity', integrityPart(report)),
  ];
}

function part(number: number, title: string, blocks: readonly ReportBlock[]): ReportPart {
  return { id: title.toLowerCase().replaceAll(' ', '-'), title: `${number} ${title}`, blocks };
}

function identity({ identity: i, said, walk }: Report): ReportBlock[] {
  const { runbook, blackstart } = i;
  // An import invents its runbook's severity, so an attended rehearsal only shows one that a person has entered.
  const hasSeverity = walk === undefined || said['identity.severity'] !== undefined;
  return [
    pairs([
      ['Run', i.run],
      ['Type', withAttribution(REPORT_TYPE_TITLES[i.type], said['identity.type'])],
      ['Title', i.title],
      ['Situation', i.scenario],
      ...(hasSeverity ? [['Severity', withAttribution(i.severity, said['identity.severity'])] as const] : []),
      ['Trigger', withAttribution(i.trigger, said['identity.trigger'])],
      ['Quarter', withAttribution(i.quarter, said['identity.quarter'])],
      ['State', walk !== undefined && i.state === 'succeeded' ? 'walked to its end' : i.state],
      ['Runbook', `${runbook.id}, owned by ${runbook.owner}`],
      ['Version', runbook.version],
      ['Runbook SHA-256', runbook.sha256],
      [
        'Signature',
        runbook.signature.signers.length === 0
          ? runbook.signature.state
          : `${runbook.signature.state} by ${runbook.signature.signers.join(', ')}`,
      ],
      ['Blackstart', blackstart.version],
      [
        'Blackstart package',
        blackstart.bundle_sha256 ??
          (blackstart.version === null ? null : 'none: Blackstart was not run from a signed package'),
      ],
    ]),
  ];
}

function scope({ scope: s, identity: { system }, execution, said, walk }: Report): ReportBlock[] {
  // An empty list only means "none" if a person entered it.
  const classes = s.data_classes.length === 0 && said['scope.data_classes'] === undefined ? null : s.data_classes;
  const hasSimulated = execution.some(({ verdict }) => verdict === 'simulated');
  return [
    pairs([
      ['System', systemName(system)],
      ['Components', formatList(s.components)],
      ['Data classes', withAttribution(formatList(classes), said['scope.data_classes'])],
      ['Third parties', withAttribution(formatList(s.third_parties), said['scope.third_parties'])],
      ['Environment', s.environment],
      ['Separation from production', withAttribution(s.segregation, said['scope.segregation'])],
      ['Requirements', formatList(s.compliance)],
    ]),
    { kind: 'title', text: 'Out of scope' },
    {
      kind: 'table',
      head: ['Item', 'Reason'],
      rows: s.exclusions.map(({ what, reason }) => [what, reason]),
      none: hasSimulated
        ? `Only the steps that were ${walk === undefined ? 'simulated' : 'not done'}, which are listed in part 7.`
        : 'No exclusions.',
    },
    { kind: 'title', text: 'Parameters' },
    { kind: 'table', head: ['Name', 'Value'], rows: Object.entries(s.params), none: 'None.' },
  ];
}

function objectives({ objectives: o, said }: Report): ReportBlock[] {
  const target = (seconds: number | null): string => formatSpan(seconds) ?? 'not set';
  return [
    pairs([
      ['RTO (recovery time objective)', `${target(o.rto_s)}${o.recommended ? ', recommended value' : ''}`],
      ['RPO (recovery point objective)', `${target(o.rpo_s)}${o.recommended ? ', recommended value' : ''}`],
      ['Success criteria', o.success.length === 0 ? 'not defined in the runbook' : o.success.join('; ')],
      ['Assumptions', withAttribution(formatList(o.assumptions), said['objectives.assumptions'])],
    ]),
    ...(o.classes.length === 0
      ? []
      : [
          {
            kind: 'table' as const,
            head: ['Class', 'RTO', 'RPO'],
            rows: o.classes.map(({ title, rto_s, rpo_s }) => [title, target(rto_s), target(rpo_s)]),
            none: '',
          },
        ]),
  ];
}

function activation({ activation: a, said, walk }: Report): ReportBlock[] {
  // A run normally ends with its last step, so no name is missing if nobody ended it.
  const endedBy: [string, ReportCell][] =
    a.deactivated_by === null
      ? []
      : [['Ended by', withAttribution(a.deactivated_by, said['activation.deactivated_by'])]];
  return [
    pairs([
      ['Incident start', formatReportDateTime(a.outage_at)],
      ...startCorrectionRows(a.outage_corrections),
      ['Disaster declared', formatReportDateTime(a.declared_at)],
      ['Declared by', withAttribution(a.declared_by, said['activation.declared_by'])],
      ['Activation criterion', a.criterion ?? 'not defined in the runbook'],
      ['Criterion met', withAttribution(a.criterion_met, said['activation.criterion_met'])],
      [walk === undefined ? 'Service restored' : 'Recovery steps ended', formatReportDateTime(a.restored_at)],
      ['Ended', withAttribution(formatReportDateTime(a.deactivated_at), said['activation.deactivated_at'])],
      ...endedBy,
    ]),
  ];
}

const OUTCOME: Readonly<Record<Report['readiness']['checks'][number]['outcome'], StatusMark>> = {
  pass: statusMark('good', nameResult('passed')),
  warn: statusMark('care', 'warning'),
  fail: statusMark('bad', nameResult('failed')),
  unknown: statusMark('care', nameResult('inconclusive'), '?'),
  overridden: statusMark('care', 'overridden', '/'),
};

function readiness({ readiness: { state, at, checks } }: Report): ReportBlock[] {
  const ran = checks.filter(({ checked_at, override }) => checked_at !== null || override !== null);
  const never = checks.filter((check) => !ran.includes(check));
  return [
    {
      kind: 'text',
      text:
        state === null
          ? 'Readiness was not checked.'
          : `Readiness at the start of the run${at === null ? '' : `, ${formatReportDateTime(at) ?? ''}`}: ${state.toLowerCase().replaceAll('_', ' ')}.`,
    },
    {
      kind: 'table',
      head: ['Check', 'Outcome', 'Evidence', 'Age', 'Overridden by'],
      none: checks.length === 0 ? 'The runbook has no checks.' : 'No checks were run before this run.',
      rows: ran.map((check) => [
        check.title,
        OUTCOME[check.outcome],
        check.summary,
        check.age_s === null ? null : check.age_s < 1 ? 'fresh' : formatSpan(check.age_s),
        check.override === null ? '–' : `${check.override.by}: “${check.override.reason}”`,
      ]),
    },
    ...(never.length === 0
      ? []
      : [
          {
            kind: 'text' as const,
            text: `${pluralize(never.length, 'check was', 'checks were')} not run on this version of the runbook: ${never.map(({ title }) => title).join('; ')}.`,
          },
        ]),
  ];
}

const DATA_TIME_LABELS = {
  row: 'Latest recovered row',
  wal: 'Recovered to (WAL archive)',
  copy: 'Backup time (latest row not measured)',
};

function data({ data: d, said, outage, identity, results: { rpo } }: Report): ReportBlock[] {
  const timeLabel =
    rpo.stated_by === undefined ? DATA_TIME_LABELS[d.newest_of ?? 'row'] : `Data time, stated by ${rpo.stated_by}`;
  const size = (value: number | null): string | null => (value === null ? null : formatBytes(value));
  return [
    ...(d.backups.length === 0 ? [{ kind: 'text' as const, text: 'No backups were checked.' }] : []),
    ...d.backups.flatMap((b): ReportBlock[] => [
      { kind: 'title', text: `Backup ${b.id}` },
      pairs([
        ...(b.restored_by === undefined
          ? outage === undefined || identity.type !== 'live'
            ? []
            : [['Restored', 'no restore recorded in the audit log; this backup was only checked'] as const]
          : [['Restored', `by step ${b.restored_by}`] as const]),
        ['Created', formatReportDateTime(b.taken_at)],
        ['Location', b.location],
        ['Size', size(b.size)],
        ['Checksum', b.sha256 === null ? null : `SHA-256 ${b.sha256}`],
        ['Verification level', describeLevel(b)],
        [
          'Checked',
          b.checked_at === null && b.restored_by !== undefined
            ? 'no earlier successful test in this audit log'
            : `${formatReportDateTime(b.checked_at) ?? 'time not recorded'}, by ${b.checked_by ?? b.check}`,
        ],
      ]),
    ]),
    pairs([[timeLabel, formatReportDateTime(d.newest_row)]]),
    {
      kind: 'title',
      text: `Reconciliation${said['data.reconciliation'] === undefined ? '' : `, completed by ${said['data.reconciliation'].by}`}`,
    },
    {
      kind: 'table',
      head: ['', 'Item', 'Expected', 'Actual'],
      rows: d.reconciliation.map((r) => [
        r.ok ? statusMark('good', '') : statusMark('bad', ''),
        r.what,
        r.expected,
        r.actual,
      ]),
      none: 'No reconciliation was performed.',
    },
    { kind: 'title', text: 'Keys and secrets used' },
    {
      kind: 'table',
      head: ['Name', 'Source', 'Bytes', 'Fingerprint'],
      rows: d.keys.map((key) => [key.secret, key.source, key.length, key.fingerprint]),
      none: 'None.',
    },
  ];
}

export function messageBlocks({ communications: { messages, tried = [] }, walk }: Report): ReportBlock[] {
  return [
    {
      kind: 'table',
      head: ['Audience', 'Channel', 'Due', 'Sent', 'Message', 'Reached'],
      rows: messages.map((m) => [
        m.audience,
        [m.channel ?? '–', ...(m.passed_over ?? [])].join('; '),
        formatReportTime(m.due_at),
        m.sent_at === null ? statusMark('care', 'not sent') : lateness(m.due_at, m.sent_at),
        m.text.trim() === '' ? '–' : m.text.trim(),
        m.reached === '' ? '–' : m.reached,
      ]),
      none:
        walk === undefined
          ? 'No notifications were due.'
          : 'None was sent. The table “Steps” has those that were rehearsed.',
    },
    ...(tried.length === 0
      ? []
      : [
          { kind: 'title' as const, text: 'Unanswered contact attempts' },
          {
            kind: 'table' as const,
            head: ['Audience', 'Channel', 'Contact', 'Time', 'By'],
            rows: tried.map((t) => [t.audience, t.channel, t.whom === '' ? '–' : t.whom, formatReportTime(t.at), t.by]),
            none: '',
          },
        ]),
  ];
}

function communications(report: Report): ReportBlock[] {
  const {
    communications: { regulator: r },
    said,
  } = report;
  return [
    ...messageBlocks(report),
    pairs([
      [
        'Regulator notified',
        r === null
          ? null
          : withAttribution(
              `${formatReportDateTime(r.at) ?? ''}, ${r.authority}${r.by === null ? '' : `, by ${r.by}`}${r.reference === null ? '' : `, ${r.reference}`}`,
              said['communications.regulator'],
            ),
      ],
    ]),
  ];
}

function lateness(due: string | null, sent: string): string | StatusMark {
  return due !== null && Date.parse(sent) > Date.parse(due)
    ? statusMark('bad', `${formatReportTime(sent)}, late`)
    : formatReportTime(sent);
}

/** Renders the answers from the debrief at the end of the run. */
export function hotWash(wash: NonNullable<Report['hot_wash']>): ReportBlock[] {
  const rows = HOT_WASH_PARTS.flatMap((part): [string, string][] =>
    wash.said[part] === undefined ? [] : [[HOT_WASH_QUESTIONS[part], wash.said[part]]],
  );
  const corrected = wash.earlier === 0 ? '' : `, corrected ${pluralize(wash.earlier, 'time', 'times')}`;
  return [
    {
      kind: 'title',
      text: `Debrief, recorded by ${wash.by} at ${formatReportDateTime(wash.at) ?? wash.at}${corrected}`,
    },
    pairs(rows),
  ];
}

function findings({ findings: all, hot_wash: wash }: Report): ReportBlock[] {
  return [
    ...(wash == null ? [] : [...hotWash(wash), { kind: 'title' as const, text: 'Action items' }]),
    {
      kind: 'table',
      head: ['Action item', 'Severity', 'Root cause', 'Action', 'Owner', 'Due', 'Status', 'Retest'],
      none: 'None.',
      rows: all.map((f) => [
        `${f.id}: ${f.title}${f.description === null ? '' : `. ${f.description}`}`,
        f.severity,
        f.root_cause,
        f.action,
        f.owner,
        f.due,
        f.status,
        f.retest,
      ]),
    },
  ];
}

function escrow({ escrow: keys, data: d }: Report): ReportBlock[] {
  if (keys.length === 0) {
    const others =
      d.keys.length === 0
        ? ''
        : ` ${pluralize(d.keys.length, 'secret', 'secrets')} came from other sources; see part 8.`;
    return [{ kind: 'text', text: `No recovery keys were used.${others}` }];
  }
  return keys.flatMap((key): ReportBlock[] => [
    { kind: 'title', text: `${key.key}${key.version === null ? '' : `, version ${key.version}`}` },
    pairs([
      ['Time', formatReportDateTime(key.at)],
      ['Purpose', key.purpose],
      ['Verification level', key.level],
      ['Verification strength', key.strength],
      [
        'Fingerprint',
        key.commitment === null
          ? null
          : key.commitment === 'match'
            ? statusMark('good', 'match')
            : statusMark('bad', 'mismatch'),
      ],
      [
        'Quorum',
        key.quorum === null
          ? null
          : `${key.quorum.present} present, ${key.quorum.needed} required${key.quorum.verified === null ? '' : `, ${key.quorum.verified} verified`}`,
      ],
      ['Temporary key material', key.destruction],
      ['Witnesses', formatList(key.witnesses)],
      ['Result', key.result],
    ]),
    {
      kind: 'table',
      head: ['Share', 'Custodian', 'Fingerprint', 'Seal before', 'Seal after'],
      rows: key.shares.map((s) => [s.index, s.custodian, s.commitment, s.seal_before, s.seal_after]),
      none: 'No shares were opened.',
    },
  ]);
}
