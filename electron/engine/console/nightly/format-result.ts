/**
 * Formats the nightly result for external channels. It contains only names, outcomes and times, never backup contents.
 */
import { isProven, type NightlyItem, type NightlyResult } from '../../../contract/nightly.ts';
import { WORST_FIRST } from '../../../contract/proof-tree.ts';
import { RANSOMWARE } from '../../../contract/comparison.ts';

const MOST_LINES = 100;

const HEADLINES: Readonly<Record<NightlyResult['outcome'], string>> = {
  pass: 'Backups verified',
  warn: 'Backups verified with warnings',
  fail: 'Backup FAILED',
  unknown: 'Backups NOT verified',
};

export function formatSubject({ outcome, host, backups }: NightlyResult): string {
  const alarm = backups.some(({ ransomware }) => ransomware !== undefined) ? `: ${RANSOMWARE.toLowerCase()}` : '';
  return `${HEADLINES[outcome]}${alarm} (Blackstart on ${host})`;
}

export function nameItem({ runbook, check, copy }: NightlyItem): string {
  return `${runbook}${check === null ? '' : `, ${check}`}${copy === 'older' ? ', older backup' : ''}`;
}

function listLines({ summary, backups, not_included }: NightlyResult): string[] {
  return [
    summary,
    ...backups.map((item) => `- ${nameItem(item)}: ${item.brief}`),
    ...not_included.map((at) => `- Not included: ${at}`),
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
  for (let count = Math.min(lines.length, MOST_LINES); ; count -= 1) {
    const rest = count < lines.length ? [`- and ${lines.length - count} more`] : [];
    const text = withFooter([...lines.slice(0, count), ...rest], result.host);
    if (count === 0 || Buffer.byteLength(text) <= mostBytes) return text;
  }
}

export function toWebhookDocument(result: NightlyResult): object {
  return {
    text: `${formatSubject(result)}\n${formatMessage(result)}`,
    ...result,
    backups: result.backups.map(({ summary: _summary, ...item }) => item),
  };
}

type Sample = readonly [labels: string, value: number];

export function formatMetrics({ outcome, ended_at, backups }: NightlyResult): string {
  const seconds = (instant: string): number => Math.floor(Date.parse(instant) / 1000);
  const quote = (value: string): string => `"${value.replace(/["\\]/gu, '\\$&').replaceAll('\n', '\\n')}"`;
  const each = (measure: (item: NightlyItem) => number | null): Sample[] =>
    backups.flatMap((item): Sample[] => {
      const value = measure(item);
      const labels = `{runbook=${quote(item.runbook)},check=${quote(item.check ?? '')},copy="${item.copy}"}`;
      return value === null ? [] : [[labels, value]];
    });
  const gauges: [name: string, help: string, samples: Sample[]][] = [
    [
      'prove_success',
      '1 if at least one backup exists and all backups were verified.',
      [['', Number(isProven(outcome))]],
    ],
    ['prove_last_run_timestamp_seconds', 'Unix time at which the last run ended.', [['', seconds(ended_at)]]],
    ['backup_proven', '1 if the backup was verified.', each((item) => Number(isProven(item.outcome)))],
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
      each(({ outcome: result, made_at: made, recoverable_at: at = made }) =>
        at === null || !isProven(result) ? null : seconds(at),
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
  ];
  return gauges
    .flatMap(([name, help, samples]) => [
      `# HELP blackstart_${name} ${help}\n# TYPE blackstart_${name} gauge\n`,
      ...samples.map(([labels, value]) => `blackstart_${name}${labels} ${value}\n`),
    ])
    .join('');
}
