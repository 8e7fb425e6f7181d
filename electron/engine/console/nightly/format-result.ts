/** The result of a night as it leaves the laptop: names, outcomes and times. Nothing is quoted from a backup. */
import { isProven, type NightlyItem, type NightlyResult } from '../../../contract/nightly.ts';

const HEADLINES: Readonly<Record<NightlyResult['outcome'], string>> = {
  pass: 'Backups proven',
  warn: 'Backups proven, with warnings',
  fail: 'Backup FAILED',
  unknown: 'Backups NOT proven',
};

export function formatSubject({ outcome, host }: NightlyResult): string {
  return `${HEADLINES[outcome]} (Blackstart on ${host})`;
}

export function nameItem({ runbook, check, copy }: NightlyItem): string {
  return `${runbook}${check === null ? '' : `, ${check}`}${copy === 'older' ? ', an older copy' : ''}`;
}

export function formatMessage({ summary, backups, not_included, host }: NightlyResult): string {
  return [
    summary,
    ...backups.map((item) => `- ${nameItem(item)}: ${item.brief}`),
    ...not_included.map((at) => `- Not included: ${at}`),
    '',
    `For details, run on ${host}: blackstart timer status`,
  ].join('\n');
}

/** `text` is what chat services show. */
export function formatWebhookBody(result: NightlyResult): string {
  return JSON.stringify({
    text: `${formatSubject(result)}\n${formatMessage(result)}`,
    ...result,
    backups: result.backups.map(({ summary: _summary, ...item }) => item),
  });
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
    ['prove_success', '1 if there are backups and all were proven.', [['', Number(isProven(outcome))]]],
    ['prove_last_run_timestamp_seconds', 'When the last run ended.', [['', seconds(ended_at)]]],
    ['backup_proven', '1 if this copy was proven.', each((item) => Number(isProven(item.outcome)))],
    ['backup_warning', '1 if it was proven with a warning.', each((item) => Number(item.outcome === 'warn'))],
    ['backup_failed', '1 if the copy itself is at fault.', each((item) => Number(item.outcome === 'fail'))],
    [
      'backup_made_timestamp_seconds',
      'When it was made.',
      each(({ made_at: at }) => (at === null ? null : seconds(at))),
    ],
    ['backup_proof_duration_seconds', 'Time taken.', each(({ duration_ms: ms }) => (ms === null ? null : ms / 1000))],
  ];
  return gauges
    .flatMap(([name, help, samples]) => [
      `# HELP blackstart_${name} ${help}\n# TYPE blackstart_${name} gauge\n`,
      ...samples.map(([labels, value]) => `blackstart_${name}${labels} ${value}\n`),
    ])
    .join('');
}
