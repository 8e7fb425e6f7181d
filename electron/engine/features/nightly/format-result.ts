/**
 * Formats the nightly result for external channels. It contains only names, outcomes and times, never backup contents.
 */
import {
  isUnfinished,
  isVerified,
  type NightlyFinding,
  type NightlyItem,
  type NightlyResult,
  type NightlySystem,
} from '../../../contract/nightly.ts';
import { WORST_FIRST } from '../../../contract/restore-test-tree.ts';
import { RANSOMWARE } from '../../../contract/comparison.ts';
import {
  forEachPrerequisite,
  Prerequisite,
  PrerequisiteState,
  SystemVerdict,
  VERDICT_LABELS,
} from '../../../contract/prerequisites.ts';
import { describeChange, describeRefresh } from '../../../contract/snapshot-changes.ts';
import { joinWithAnd, systemName, formatUtcDateTime, formatDuration } from '../../../contract/wording.ts';
import { listComparisons, listDifferences } from '../../../contract/comparison-view.ts';
import { isOpenDifference } from '../../../contract/production-comparison.ts';
import { escapeInvisible, joinLines } from '../../../contract/escape-invisible.ts';
import { isChangedBackup, labelOf, nameOwners } from '../../../contract/findings.ts';

const MAX_LINES = 100;
const MAX_PER_CODE = 10;
const LEFT_OUT = 'It was not refreshed or checked, because its files changed after they were signed.';
const UNFINISHED = 'Some of the work on its snapshots did not finish.';

const HEADLINES: Readonly<Record<NightlyResult['outcome'], string>> = {
  pass: 'Backups verified',
  warn: 'Backups verified with warnings',
  fail: 'Backup FAILED',
  unknown: 'Backups NOT verified',
};

export const formatSubject = (result: NightlyResult): string => `${headlineOf(result)} (Blackstart on ${result.host})`;

function headlineOf({ outcome, backups, systems = [], findings = [] }: NightlyResult): string {
  if (backups.some(({ ransomware }) => ransomware !== undefined))
    return `${HEADLINES[outcome]}: ${RANSOMWARE.toLowerCase()}`;
  if (outcome === 'pass') return HEADLINES.pass;
  const causes = findings.filter((finding) => finding.outcome === outcome);
  const names = joinWithAnd([...new Set(causes.flatMap((one) => one.server ?? one.systems.map(systemName)))]);
  if (backups.some((item) => item.outcome === outcome)) return `${HEADLINES[outcome]}${names && `: ${names}`}`;
  if (outcome === 'fail') return `NOT READY${names && `: ${names}`}`;
  if (names !== '') return `At risk: ${names}`;
  if (systems.some(({ refresh }) => refresh?.error != null)) return 'Server unreachable or not readable';
  return systems.some(isUnfinished) ? 'Not everything was checked' : HEADLINES[outcome];
}

export function nameItem({ runbook, check, copy }: NightlyItem): string {
  return `${runbook}${check === null ? '' : `, ${check}`}${copy === 'older' ? ', older backup' : ''}`;
}

const REHEARSALS: Readonly<Record<NightlyResult['outcome'], string>> = {
  pass: 'passed',
  warn: 'passed with a warning',
  fail: 'FAILED',
  unknown: 'was not verified, because it could not run on this laptop',
};

/** The other cells of a row can quote a log or a page, so only the name of the item leaves the laptop. */
function listNamedDifferences(comparisons: NightlySystem['comparisons']) {
  const open = listDifferences(listComparisons(comparisons)).filter(isOpenDifference);
  return open.map(({ subject, part, item, difference: { id, effect } }) => ({ id, effect, subject, part, item }));
}

/** Leaves out what can quote data. */
function toSentFinding({ evidence: _evidence, brief, ...finding }: NightlyFinding): NightlyFinding {
  return { ...finding, text: brief ?? finding.text };
}

function describeFindings(title: string, findings: readonly NightlyFinding[]): string[] {
  const lines = [...Map.groupBy(findings.map(toSentFinding), nameOwners)].flatMap(([owners, own]) => {
    // One system's many differences must not push the others out of a short message.
    const shown = [...Map.groupBy(own, ({ code }) => code).values()].flatMap((same) => same.slice(0, MAX_PER_CODE));
    const more = own.length > shown.length ? [`${own.length - shown.length} more of these.`] : [];
    const actions = new Set(own.flatMap(({ action }) => (action === null ? [] : `To do: ${action.title}.`)));
    const texts = shown.map((finding) => {
      const since = finding.is_new || finding.since === null ? '' : ` since ${finding.since.slice(0, 10)}`;
      const reference = isChangedBackup(finding) && finding.can_accept ? ` [${finding.id}]` : '';
      return `${labelOf(finding)}${since}. ${finding.text}${reference}`;
    });
    return [...texts, ...more, ...actions].map((line) => escapeInvisible(joinLines(`- ${owners}: ${line}`)));
  });
  return lines.length === 0 ? [] : [title, ...lines];
}

function describeSystem({ system, verdict, refresh, rehearsal, standby, problems }: NightlySystem): string {
  return [
    `- ${systemName(system)}: ${VERDICT_LABELS[verdict]}.`,
    ...(refresh === null || refresh.outcome === 'unchanged' ? [] : [describeRefresh({ ...refresh, error: null })]),
    ...(refresh?.baseline_error === undefined ? [] : ['Production was not measured.']),
    ...(rehearsal === null ? [] : [`The rehearsal ${REHEARSALS[rehearsal.outcome]}.`]),
    ...(standby?.data_at == null ? [] : [`The standby has the data of ${formatUtcDateTime(standby.data_at)}.`]),
    ...(standby?.seconds == null ? [] : [`A failover takes about ${formatDuration(standby.seconds)}.`]),
    ...(problems.length === 0 ? [] : [refresh === null ? LEFT_OUT : UNFINISHED]),
  ].join(' ');
}

function listLines({
  summary,
  backups,
  not_included,
  systems = [],
  keys = [],
  findings = [],
}: NightlyResult): string[] {
  const { added = [], known = [] } = Object.groupBy(findings, ({ is_new }) => (is_new ? 'added' : 'known'));
  return [
    summary,
    ...describeFindings('New:', added),
    ...describeFindings('Still open:', known),
    ...(findings.length === 0 ? [] : ['Results:']),
    ...systems.filter(isUnfinished).map(describeSystem),
    ...keys.map(({ key, text }) => `- Key ${key}: ${text}`),
    ...backups.map((item) => `- ${nameItem(item)}: ${item.brief}`),
    ...not_included.map((at) => `- Not included: ${at}`),
    ...systems.filter((one) => !isUnfinished(one)).map(describeSystem),
  ];
}

const withFooter = (lines: readonly string[], host: string): string =>
  [...lines, '', `For details, run this on ${host}: blackstart timer status`].join('\n');

export function formatMessage(result: NightlyResult): string {
  return withFooter(listLines(result), result.host);
}

/** For services with a size limit. Sorts the worst results first, so truncation drops the least important ones. */
export function formatShortMessage(result: NightlyResult, mostBytes: number): string {
  const backups = WORST_FIRST.flatMap((outcome) => result.backups.filter((item) => item.outcome === outcome));
  const lines = listLines({ ...result, backups }).map((line) =>
    line.replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' ').replace(/^(.{200}).{2,}(.{100})$/u, '$1…$2'),
  );
  for (let count = Math.min(lines.length, MAX_LINES); ; count -= 1) {
    const rest = count < lines.length ? [`- and ${lines.length - count} more`] : [];
    const text = withFooter([...lines.slice(0, count), ...rest], result.host);
    if (count === 0 || Buffer.byteLength(text) <= mostBytes) return text;
  }
}

export function toWebhookDocument(result: NightlyResult): object {
  return {
    text: `${formatSubject(result)}\n${formatMessage(result)}`,
    ...result,
    findings: result.findings?.map(toSentFinding),
    backups: result.backups.map(({ summary: _summary, ...item }) => item),
    systems: result.systems?.map(({ system, verdict, prerequisites, refresh, rehearsal, comparisons }) => ({
      system,
      verdict,
      prerequisites: forEachPrerequisite((one) => ({ state: prerequisites[one].state })),
      refresh: refresh && {
        outcome: refresh.outcome,
        snapshot: refresh.snapshot,
        changes: refresh.changes.map(describeChange),
      },
      rehearsal: rehearsal && { outcome: rehearsal.outcome },
      differences: listNamedDifferences(comparisons),
    })),
  };
}

type Sample = readonly [labels: string, value: number];

export function formatMetrics({ outcome, ended_at, backups, systems = [] }: NightlyResult): string {
  const seconds = (instant: string): number => Math.floor(Date.parse(instant) / 1000);
  const quote = (value: string): string => `"${value.replace(/["\\]/gu, '\\$&').replaceAll('\n', '\\n')}"`;
  const each = (measure: (item: NightlyItem) => number | null): Sample[] =>
    backups.flatMap((item): Sample[] => {
      const value = measure(item);
      const labels = `{runbook=${quote(item.runbook)},check=${quote(item.check ?? '')},copy="${item.copy}"}`;
      return value === null ? [] : [[labels, value]];
    });
  const eachSystem = (measure: (system: NightlySystem) => Sample[]): Sample[] =>
    systems.flatMap((one) =>
      measure(one).map(([more, value]): Sample => [`{system=${quote(one.system)}${more}}`, value]),
    );
  const gauges: [name: string, help: string, samples: Sample[]][] = [
    [
      'prove_success',
      '1 if at least one backup exists, all backups were verified, and no system with snapshots is not ready.',
      [['', Number(isVerified(outcome))]],
    ],
    ['prove_last_run_timestamp_seconds', 'Unix time at which the last run ended.', [['', seconds(ended_at)]]],
    ['backup_proven', '1 if the backup was verified.', each((item) => Number(isVerified(item.outcome)))],
    ['backup_warning', '1 if the backup was verified with a warning.', each((item) => Number(item.outcome === 'warn'))],
    [
      'backup_failed',
      '1 if the test failed because of a problem with the backup itself.',
      each((item) => Number(item.outcome === 'fail')),
    ],
    [
      'backup_made_timestamp_seconds',
      'Unix time at which the backup was created.',
      each(({ made_at: at }) => (at === null ? null : seconds(at))),
    ],
    [
      'backup_recoverable_timestamp_seconds',
      'Latest recoverable point as Unix time. Use this for RPO alerts.',
      each(({ outcome: result, is_suspect, made_at: made, recoverable_at: at = made }) =>
        at === null || !isVerified(result) || is_suspect === true ? null : seconds(at),
      ),
    ],
    [
      'backup_ransomware',
      '1 if the backup shows signs of ransomware.',
      each((item) => Number(item.ransomware !== undefined)),
    ],
    [
      'backup_proof_duration_seconds',
      'Duration of the restore test in seconds.',
      each(({ duration_ms: ms }) => (ms === null ? null : ms / 1000)),
    ],
    [
      'system_verdict',
      '1 for the current verdict of the system, and 0 for the others.',
      eachSystem(({ verdict }) => SystemVerdict.options.map((one) => [`,verdict="${one}"`, Number(one === verdict)])),
    ],
    [
      'system_prerequisite',
      '1 for the current state of the prerequisite, and 0 for the others.',
      eachSystem(({ prerequisites }) =>
        Prerequisite.options.flatMap((one) =>
          PrerequisiteState.options.map((state): Sample => [
            `,prerequisite="${one}",state="${state}"`,
            Number(state === prerequisites[one].state),
          ]),
        ),
      ),
    ],
    [
      'standby_current',
      '1 if the last refresh of the standby has passed, and is recent.',
      eachSystem(({ standby }) => (standby === undefined ? [] : [['', Number(standby.state === 'current')]])),
    ],
    [
      'standby_data_timestamp_seconds',
      'Unix time of the oldest data on the standby.',
      eachSystem(({ standby }) => (standby?.data_at == null ? [] : [['', seconds(standby.data_at)]])),
    ],
    [
      'standby_failover_seconds',
      'Duration of a failover, from the last refresh. Absent unless the standby is current.',
      eachSystem(({ standby }) => (standby?.seconds == null ? [] : [['', standby.seconds]])),
    ],
    [
      'snapshot_changes',
      'Number of changes in production that the last refresh found. Absent if production could not be read.',
      eachSystem(({ refresh }) =>
        refresh === null || ['failed', 'stopped'].includes(refresh.outcome) ? [] : [['', refresh.changes.length]],
      ),
    ],
    [
      'snapshot_confirmed_timestamp_seconds',
      'Unix time at which the latest snapshot last matched production. Use this for drift alerts.',
      eachSystem(({ refresh }) => (refresh?.snapshot == null ? [] : [['', seconds(refresh.snapshot.confirmed_at)]])),
    ],
  ];
  return gauges
    .flatMap(([name, help, samples]) => [
      `# HELP blackstart_${name} ${help}\n# TYPE blackstart_${name} gauge\n`,
      ...samples.map(([labels, value]) => `blackstart_${name}${labels} ${value}\n`),
    ])
    .join('');
}
