/** UI strings for the home screen. The headline comes from the engine. */
import type { MapItem, MapState } from '../../../../electron/contract/recovery-map.ts';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import {
  PREREQUISITE_LABELS,
  type PrerequisiteState,
  STATE_LABELS,
} from '../../../../electron/contract/prerequisites.ts';
import { describeInvalidRunbooks, describeMissingPaths } from '../../../../electron/contract/unloaded-words.ts';
import { formatAgo, formatDuration, pluralize } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { formatMinutes, nameSystems, systemName } from '../../wording.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { parseClusterAddress } from '../../../../electron/contract/cluster-address.ts';
import { type Use, USES } from '../../../../electron/contract/uses.ts';
import { describeHeldData } from '../../../../electron/contract/standby.ts';

export const HOME = {
  loading: { title: 'Systems', detail: 'Loading systems…' },
  /** @param alarmed The systems on hosts with signs of ransomware, which the start screen preselects. */
  recover: ([first, ...others]: readonly Pick<SystemRow, 'system'>[]) =>
    first === undefined
      ? 'Start recovery…'
      : `Recover ${others.length === 0 ? systemName(first.system) : `${others.length + 1} systems`}…`,
  tested: (at: string, now: number) => `A backup was last tested ${formatAgo(at, now)}.`,
  afterPause: 'Open each system and test its backups again.',
  backToRun: 'Return to open run',
  invalid: describeInvalidRunbooks,
  missing: describeMissingPaths,
  viewErrors: 'View errors',
  prove: 'Test a backup…',
};

export const TO_DO = {
  title: 'To do',
  count: (count: number) => pluralize(count, 'item', 'items'),
  settled: (count: number) => `Notes and accepted findings (${count})`,
};

export const CHECKLIST = {
  title: 'Setup',
  signing: {
    missing: (systems: readonly SystemRow[]) => `Sign the runbooks of ${nameSystems(systems)}.`,
    action: 'Review runbooks',
  },
  nightly: {
    missing: 'Test the backups every night, and get an alert when one fails.',
    silent: 'Nobody gets an alert when a nightly test fails. Add a webhook or an email address.',
    action: 'Set up nightly tests…',
  },
  kit: {
    missing: 'Create key shares, a USB drive and a printed plan, in case this laptop is lost.',
    doubt: (doubt: string) => `The key that opens the kit needs attention: ${doubt}.`,
    unprinted: 'Print the recovery plan, and keep it with the kit.',
    action: 'View kit',
  },
  contacts: {
    missing: (systems: readonly SystemRow[]) => `Add emergency contacts for ${nameSystems(systems)}.`,
    action: 'Add contacts…',
  },
};

export const DEMO = {
  title: (hasRun: boolean): string => (hasRun ? 'You have run the demo' : 'See it work first'),
  detail: 'Destroy a sample shop, and get it back. Nothing touches your systems.',
  run: 'Run the demo (2 min)',
  stages: 'Steps of the demo',
  /** By the stage from which the step is taken. */
  steps: {
    running: 'Place an order',
    ordered: 'Compare the backup with production',
    'gap-found': 'Fix the backup job',
    fixed: 'Destroy the server',
    destroyed: 'Open the key with two sheets',
    rebuilding: 'Rebuild the shop',
  },
  report: 'View report',
};

export const GET_STARTED = {
  title: 'Get ready for the day when everything is down',
  detail: (leading: Use | undefined) =>
    leading === undefined
      ? 'Blackstart works offline, on this laptop. Start with any of these.'
      : `Next, ${USES[leading].title.toLowerCase()}, or start with any of the others.`,
  next: (title: string) => `Next: ${title.toLowerCase()}`,
  down: { title: 'Is something down now?', detail: 'Recover with a kit and its share sheets, or from a backup alone.' },
  fromBackup: 'Recover from a backup…',
};

const ABOUT_EXAMPLES: ReadonlyMap<string, string> = new Map([
  ['kravn', 'Restore a database and its encryption key.'],
  ['akko', 'Restore a single database or an entire cluster.'],
  ['kredete', 'Fail over a database, then move to the DR region.'],
  ['ampora', 'Rebuild from backups after losing all infrastructure.'],
  ['veza', 'Handle node failure, data corruption or a breach.'],
]);

export const EXAMPLES = {
  title: 'Explore an example',
  show: 'Examples',
  detail: 'Built-in runbooks with sample data',
  about: (system: string) => ABOUT_EXAMPLES.get(system) ?? '',
  runbooks: (count: number) => pluralize(count, 'runbook', 'runbooks'),
  try: 'Try it',
  tryNamed: (name: string) => `Try it: ${name}`,
  systems: 'Example systems',
};

export const SYSTEMS = {
  label: 'Systems',
  columns: ['System', 'Status', ...Object.values(PREREQUISITE_LABELS), 'Recovery time', { numeric: 'Data loss' }],
  planColumns: ['System', 'Status', 'Rehearsals', 'Recovery time', { numeric: 'Data loss' }],
  rehearse: 'Rehearse…',
  rehearseNamed: (system: string) => `Rehearse ${systemName(system)}`,
  site: (site: string | null) => (site === null ? 'Other systems' : (parseClusterAddress(site)?.context ?? site)),
  /** A site counts as rehearsed when its least recent system was. */
  rehearsed: (rows: readonly SystemRow[], now: number): string => {
    const times = rows.flatMap(({ rehearsed_at }) => rehearsed_at ?? []).sort();
    const [oldest] = times;
    if (oldest === undefined) return '';
    const verbs = rows.flatMap((row) => (row.rehearsed_at === null ? [] : row.was_live ? 'recovered' : 'rehearsed'));
    const verb = [...new Set(verbs)].join(' or ');
    return times.length < rows.length
      ? `${times.length} of ${rows.length} ${verb}`
      : `${verb} ${formatAgo(oldest, now)}`;
  },
  /** The systems of a server share its standby, so the one with the oldest data stands for all. */
  standby: (rows: readonly SystemRow[], now: number): string => {
    const standbys = rows.flatMap(({ standby }) => standby ?? []);
    const [oldest] = standbys.toSorted((a, b) => (a.data_at ?? '').localeCompare(b.data_at ?? ''));
    return oldest === undefined ? '' : ` · standby ${oldest.address}: ${describeHeldData(oldest, now)}`;
  },
  onStandby: 'on the standby',
  objectives: 'RTO: recovery time objective. RPO: recovery point objective.',
  unmeasured: (name: 'RTO' | 'RPO', objective: number | null) =>
    objective === null ? 'Unknown' : `Unknown, ${name} ${formatDuration(objective)}`,
  none: '–',
  atLeast: (time: string) => `At least ${time}`,
  within: (target: number) => `of ${formatDuration(target)}`,
  exceeds: (time: string, target: number) => `${time}, exceeds ${formatDuration(target)}`,
};

export const MARK_UP = {
  open: 'Mark as up…',
  title: (system: string) => `Mark ${systemName(system)} as up`,
  consequence: 'Confirm that the system is working again. Your name and the time are recorded in the audit log.',
  submit: 'Mark as up',
};

export const PREREQUISITE_LOOKS: Readonly<Record<PrerequisiteState, StatusLabel>> = {
  failed: { word: STATE_LABELS.failed, shape: 'failed', tone: 'red' },
  warning: { word: STATE_LABELS.warning, shape: 'needs', tone: 'amber' },
  'not-checked': { word: STATE_LABELS['not-checked'], shape: 'unknown', tone: 'grey' },
  ok: { word: STATE_LABELS.ok, shape: 'sensed', tone: 'green' },
  'not-needed': { word: STATE_LABELS['not-needed'], shape: 'skipped', tone: 'grey' },
};

/** Open runs and incidents. */
export const OPEN_WORK = {
  normal: 'View what remains',
  runs: 'Open runs',
  open: 'Open',
  rehearsal: ({ members, total }: IncidentView) =>
    members.some(({ run }) => run?.state === 'interrupted')
      ? `The rehearsal of ${nameSystems(members)} was interrupted.`
      : `Rehearsing ${nameSystems(members)}: ${total.recovered} of ${total.of} done.`,
  viewRehearsal: 'View rehearsal',
  resume: 'Resume…',
  runClock: (since: number, target: number | null) =>
    `${formatMinutes(since)} since incident start${target === null ? '' : `, RTO ${formatDuration(target)}`}`,
  outage: (title: string) => `Open incident: ${title}`,
  back: (isEnded: boolean): string => (isEnded ? 'View incident' : 'Return to recovery'),
  interrupted: 'The recovery was interrupted. Nothing continues until you resume it.',
  waiting: (systems: readonly string[]) => `Action needed: ${systems.map(systemName).join(', ')}.`,
  clock: (since: number, target: number | null) => {
    if (target === null) return 'Downtime';
    return `${since > target ? 'RTO exceeded' : 'RTO remaining'} (objective ${formatDuration(target)})`;
  },
};

export const MAP_LOOKS = {
  failed: { shape: 'failed', tone: 'red' },
  'at-risk': { shape: 'needs', tone: 'amber' },
  unknown: { shape: 'unknown', tone: 'grey' },
  ok: { shape: 'sensed', tone: 'green' },
} as const satisfies Record<MapState, unknown>;

export const MAP = {
  title: 'If everything is lost',
  hint: 'Select an item to see its evidence, and what needs it.',
  items: 'Recovery map',
  tabletop: 'Plan a tabletop about its loss',
  needs: (name: string) => `Needs ${name}`,
  neededBy: (name: string) => `Needed by ${name}`,
  systems: (count: number) => `${count} systems`,
  lost: ({ kind, name }: MapItem): string =>
    ({
      shares: 'the set of key shares',
      kit: 'the recovery kit',
      secret: `the store of secrets “${name}”`,
      store: `the backup store “${name}”`,
      outside: `the service at ${name}`,
      system: `every backup of ${name}`,
      server: `every backup of ${name}`,
    })[kind],
};
