/** Generates the end of a server's recovery: a clean one, one with an override and a difference, and its cutover. */
import type { HomeView } from '../../../electron/contract/home.ts';
import type { IncidentView } from '../../../electron/contract/incident-view.ts';
import type { ComparisonRow } from '../../../electron/contract/production-comparison.ts';
import type { NormalItem } from '../../../electron/contract/return-to-normal.ts';
import type { RunView } from '../../../electron/contract/run.ts';
import { summariseIncident } from '../../../electron/contract/summarise-incident.ts';
import { at, nightFacts, nightRun } from '../../support/attack-night.ts';
import { stepView } from '../../support/run-view.ts';
import type { ImageServerView } from '../../../electron/contract/image-server.ts';
import type { Finding } from '../../../electron/contract/findings.ts';

const SYSTEMS = ['shop', 'wiki', 'billing'];
const DNS: NonNullable<NormalItem['dns']> = [
  { name: 'shop.example.com', type: 'A', old: '192.0.2.1', new: '192.0.2.2' },
];
const RUNNING = { part: 'services', production: 'Running for 9 d' } as const;
const PAUSED: ComparisonRow = { ...RUNNING, item: 'Service worker', found: 'Paused', result: 'expected' };
const UNSTABLE: ComparisonRow = {
  ...RUNNING,
  item: 'Service resizer',
  found: 'Restarted 4 times',
  result: 'different',
  difference: { id: '0123456789ab', effect: 'not-ready', log: ['cannot open fonts.cache'] },
};
const CARRIED = { systems: ['shop'], since: null, action: null, can_accept: true } satisfies Partial<Finding>;
const FINDINGS: Finding[] = [
  {
    ...CARRIED,
    id: '0123456789ab',
    code: 'rebuild-differs',
    level: 'not-ready',
    subject: UNSTABLE.item,
    text: 'The rebuild differs from production. Service resizer: Restarted 4 times (production: Running for 9 d).',
  },
  {
    ...CARRIED,
    id: 'ba9876543210',
    code: 'backup-test',
    level: 'at-risk',
    subject: 'Test warning',
    text: 'Backup shop.dump: A sequence is behind its table, so new rows can get duplicate values: orders.id.',
  },
];
const OVERRIDDEN = { state: 'overridden', failure: 'The site answered with 502', reason: 'It is warming up' } as const;
const WAITING = { state: 'waiting', waiting_for: 'confirmation', finished_at: null } as const;

function runOf(system: string, scene: string): RunView {
  const hasTrouble = system === 'shop' && scene !== 'end';
  const isWaiting = scene === 'end-cutover';
  const rows = hasTrouble ? [UNSTABLE, PAUSED] : [PAUSED];
  const comparison = {
    subject: 'live',
    at: at('06:45'),
    measured_at: at('01:00'),
    backup_at: at('02:00'),
    rows,
  } as const;
  const handover = { dns: DNS, paused: [], action_items: [] };
  const check = stepView({
    id: 'check',
    phase: 'check',
    number: 1,
    title: 'Run the health check',
    verb: 'health-check',
    is_health_check: true,
  });
  const compare = stepView({ id: 'compare', phase: 'compare', number: 2, title: 'Compare with production' });
  const cutover = stepView({
    id: 'cutover',
    phase: 'cutover',
    number: 3,
    title: 'Switch users',
    restores_service: true,
  });
  cutover.asks = { kind: 'manual', confirm: 'Users reach the new site.', checklist: [], evidence: null };
  if (hasTrouble) Object.assign(check, OVERRIDDEN);
  if (hasTrouble) compare.differs = 'not-ready';
  if (isWaiting) Object.assign(cutover, WAITING);
  const steps = [check, compare, cutover];
  return nightRun(system, {
    steps,
    ...(hasTrouble && { findings: FINDINGS }),
    pace: 'lines',
    phases: steps.map(({ id, title }) => ({ id, title, budget_s: null })),
    rebuild: { site: 'server', server: 'root@srv2.night.example', snapshot: null, handover, comparison },
    ...(isWaiting ? { ...WAITING, current: 'cutover' } : {}),
  });
}

function incidentOf(runs: readonly RunView[]): IncidentView {
  const cutover = { runs: runs.map(({ id }) => id), unfinished: [], is_due: true };
  const times = { target_s: 14_400, achieved_s: 4_180, met: true, forecast_at: null };
  return {
    id: 'incident',
    title: 'Recovery of 3 systems',
    mode: 'live',
    state: 'open',
    outage_at: at('05:40'),
    declared_at: at('05:50'),
    opened: { by: 'Nina Vogt', at: at('05:50') },
    closed: null,
    critical: [],
    total: { ...times, forecast_s: null, recovered: 3, of: 3 },
    members: runs.map(({ id, system, title, runbook, state, finished_at }) => ({
      ...times,
      runbook: runbook.id,
      title,
      system,
      after: [],
      lacking: [],
      earlier: [],
      state: finished_at === null ? 'open' : 'recovered',
      recovered_at: finished_at,
      begins_at: null,
      slack_s: null,
      despite: null,
      site: 'srv1.night.example',
      ...(finished_at === null && {
        needs_operator: { kind: 'confirmation', run: id, step: 'cutover', text: 'Switch users', cutover },
      }),
      run: {
        id,
        state,
        finished_at,
        begun_at: at('05:52'),
        operator: null,
        current: null,
        over: 3,
        steps: 3,
        from: null,
      },
    })),
  };
}

function item(kind: NormalItem['kind'], title: string, detail: string, isDone = false): NormalItem {
  const job = {
    name: title,
    release: 'systemctl start backup.timer',
    site: 'root@srv2.night.example',
    caution: detail,
  };
  const head = { id: title, kind, title, detail, systems: SYSTEMS, is_manual: false };
  return { ...head, state: isDone ? 'done' : 'open', ...(kind === 'job' ? { job } : {}) };
}

const IMAGE_SERVER: ImageServerView = {
  state: 'serving',
  address: '192.0.2.7:5443',
  systems: SYSTEMS,
  needed_by: SYSTEMS,
  setting: {
    script: '/home/kim/.local/share/blackstart/image-server/live/node-setup.sh',
    removal_script: '/home/kim/.local/share/blackstart/image-server/live/node-remove.sh',
    registries: ['docker.io'],
    containerd: '[host."https://192.0.2.7:5443"]\n  capabilities = ["pull", "resolve"]',
    k3s: 'mirrors:\n  docker.io:\n    endpoint:\n      - https://192.0.2.7:5443',
  },
};

export function completionAnswers(scene: string, home: HomeView): [string, unknown][] {
  if (!scene.startsWith('end')) return [];
  const runs = SYSTEMS.map((system) => runOf(system, scene));
  const incident = incidentOf(runs);
  const isClean = scene === 'end';
  const isServed = scene.startsWith('end-images');
  const items = [
    {
      ...item('differences', 'Review the findings', isClean ? 'No open findings.' : 'Shop: 2 open findings.', isClean),
      findings: isClean ? [] : FINDINGS,
    },
    { ...item('dns', 'Switch DNS', '1 record, confirmed at the cutover on 2026-12-28 06:49 UTC.', true), dns: DNS },
    item('job', 'Release worker (Shop)', 'It may repeat work that was done after the backup, such as sending mail.'),
    item(
      'job',
      'Release backup.timer (Billing)',
      'It writes to /mnt/nas/restic, and may prune the old restore points.',
    ),
    ...(isServed ? [item('images', 'Move the images to a registry', 'The cluster pulls them from this laptop.')] : []),
    item('refresh', 'Refresh from the new site', 'Its read-only key is not installed there yet.'),
    item('backup', 'Verify the first new backup', 'Verify it once the new site has made a backup.'),
  ];
  const progress = { incident: incident.id, done: isClean ? 2 : 1, total: items.length };
  const normal = items.map((one) => ({ ...one, is_done: one.state === 'done' }));
  return [
    ['home.view', { ...home, open_runs: [], incidents: scene === 'end-closed' ? [] : [incident], normal: [progress] }],
    ['incident.view', incident],
    ['incident.resolve-record', { values: ['192.0.2.1'] }],
    ['incident.runs', { runs }],
    ['incident.summary', summariseIncident(runs, null, nightFacts(SYSTEMS, { normal, action_items: [] }))],
    ['normal.view', { normal: { ...progress, items } }],
    ['images.view', { server: isServed ? IMAGE_SERVER : null }],
    ['finding.plan', { findings: [], open: 0, overdue: 0 }],
    ['run.view', runs[0]],
  ];
}
