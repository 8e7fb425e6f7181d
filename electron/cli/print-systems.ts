/** Prints the state of all systems, as on the start page, or of one system. */
import { findSetupStep, printNextStep } from './setup-step.ts';
import { describeProgress, type HomeView, type SystemRow } from '../contract/home.ts';
import { describeLongPause } from '../contract/long-pause.ts';
import { roundedDuration } from '../contract/incident-times.ts';
import { withParts } from '../engine/audit-log/action-items/runbook-parts.ts';
import { describeInvalidRunbooks, describeMissingPaths } from '../contract/unloaded-words.ts';
import { formatDuration, pluralize, systemName } from '../contract/wording.ts';
import { EngineError } from '../contract/errors.ts';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import type { SystemsReader } from '../engine/data-folder/open/systems-reader.ts';
import { loadHome } from '../engine/features/status/collect-home.ts';
import type { JudgedHome } from '../engine/features/status/home-view.ts';
import { type NamedSystem, validRunbooksOf } from '../engine/data-folder/open/find-system.ts';
import { describeEntry } from './system-argument.ts';
import type { Session } from './session.ts';
import type { Colour, Terminal } from './terminal.ts';
import {
  Prerequisite,
  PREREQUISITE_LABELS,
  type Prerequisites,
  type PrerequisiteState,
  STATE_LABELS,
  type SystemVerdict,
} from '../contract/prerequisites.ts';
import { describeUploadForecast, formatRecoveryTime, isComplete, isWithinRto } from '../contract/recovery-time.ts';
import { toSinglePoints } from '../contract/single-points.ts';
import { printKitStatus } from './print-kit-status.ts';
import { toSystemJson } from './system-json.ts';
import { printFindings } from './print-findings.ts';
import { findClusterRequirements, findRequirements } from '../engine/features/status/requirements.ts';
import { describeTransfer } from '../contract/transfer-forecast.ts';
import { describeLaptopNeeds } from '../contract/disk-space.ts';
import { printRequirements } from './print-requirements.ts';
import { type Finding, findingsFor, isOpen, isToDo } from '../contract/findings.ts';
import { formatColumns } from './format-columns.ts';
import { describeFetchedKit, describeUnreviewed } from '../contract/nightly-server.ts';
import { printMap } from './print-map.ts';
import { viewHealth } from '../engine/features/status/system-health.ts';
import { formatSystemHealth } from './health-text.ts';
import { printStorage } from './print-storage.ts';
import {
  describeLastRehearsal,
  describeNextRehearsal,
  describeRehearsals,
  isShownAsPlan,
} from '../contract/plan-only.ts';
import { printUses } from './print-uses.ts';
import { describeHeldData } from '../contract/standby.ts';

const COLOURS: Readonly<Record<SystemVerdict | PrerequisiteState, Colour | null>> = {
  down: 'red',
  'not-ready': 'red',
  failed: 'red',
  'at-risk': 'amber',
  warning: 'amber',
  'not-checked': null,
  'data-only': null,
  'not-rehearsed': null,
  'not-needed': null,
  ready: 'green',
  ok: 'green',
};

export function paintState(terminal: Terminal, state: SystemVerdict | PrerequisiteState, text: string): string {
  const colour = COLOURS[state];
  return colour === null ? text : terminal.paint(colour, text);
}

const objective = (word: string, limit: number | null): string =>
  limit === null ? '' : ` (${word} ${formatDuration(limit)})`;

type Output = Pick<Session, 'terminal' | 'command'>;

export function paintAnswer(terminal: Terminal, { verdict, answer }: SystemRow): string {
  return paintState(terminal, verdict, answer);
}

/** @param listed Findings that are printed too, so their text is not repeated. */
export function printPrerequisites(
  terminal: Terminal,
  prerequisites: Prerequisites,
  listed: readonly Finding[] = [],
): void {
  for (const prerequisite of Prerequisite.options) {
    const { state, summary } = prerequisites[prerequisite];
    const label = paintState(terminal, state, STATE_LABELS[state].padEnd(11));
    const count = listed.filter((finding) => finding.prerequisite === prerequisite && isOpen(finding)).length;
    const detail = count === 0 ? summary : pluralize(count, 'finding', 'findings');
    terminal.line(`  ${PREREQUISITE_LABELS[prerequisite].padEnd(7)}  ${label}  ${detail}`);
  }
}

export function printRow(terminal: Terminal, row: SystemRow, listed: readonly Finding[] = []): void {
  const { recovery_time: time, lost_s: lost, plan_only: plan } = row;
  const isListed =
    row.verdict !== 'down' && listed.some((finding) => isOpen(finding) && finding.systems.includes(row.system));
  const because = isListed || isShownAsPlan(row) ? '' : ` ${row.because}`;
  terminal.line(`${systemName(row.system)}: ${paintAnswer(terminal, row)}.${because}`);
  if (plan === undefined) printPrerequisites(terminal, row.prerequisites, isListed ? row.findings : []);
  else terminal.line(`  ${describeLastRehearsal(plan)}`, `  ${describeNextRehearsal(plan)}`);
  const isOver = time !== null && isWithinRto(time) === false;
  terminal.line(
    `  Recovery time: ${formatRecoveryTime(time)}${objective(isOver ? 'exceeds the RTO of' : 'RTO', row.rto_s)}`,
  );
  const isUntested = lost === null && row.backup === null && row.prerequisites.backups.state === 'not-checked';
  const until = isUntested ? ', until a backup is verified on this laptop' : '';
  const unmeasured = row.prerequisites.backups.state === 'not-needed' ? 'no backup needed' : 'unknown';
  terminal.line(
    `  Data loss:     ${lost === null ? unmeasured : roundedDuration(lost)}${objective('RPO', row.rpo_s)}${until}`,
  );
  if (row.standby !== undefined)
    terminal.line(`  Standby:       ${row.standby.address}, ${describeHeldData(row.standby, Date.now())}`);
  if (row.transfer !== undefined && time?.is_failover !== true)
    terminal.line(`  Transfer:      ${describeTransfer(row.transfer)}`);
  if (row.depends_on.length > 0) terminal.line(`  Depends on:    ${row.depends_on.map(systemName).join(', ')}`);
}

const SIGNS: Readonly<Record<PrerequisiteState, string>> = {
  failed: '✗',
  warning: '!',
  'not-checked': '?',
  ok: '✓',
  'not-needed': '–',
};

function describeBudget(seconds: number | null, limit: number | null, format = roundedDuration): string {
  if (seconds === null) return '?';
  return `${format(seconds)}${limit === null ? '' : ` of ${formatDuration(limit)}`}`;
}

function toCells(row: SystemRow): string[] {
  const { recovery_time: time, prerequisites } = row;
  const scope = time === null || isComplete(time) ? '' : time.scope === 'attended' ? ' (by people)' : ' (at least)';
  const upload = time === null ? null : describeUploadForecast(time);
  const hasNoData = row.lost_s === null && prerequisites.backups.state === 'not-needed';
  return [
    systemName(row.system),
    row.answer,
    ...Prerequisite.options.map((one) => SIGNS[prerequisites[one].state]),
    `${describeBudget(time && time.seconds, row.rto_s, formatDuration)}${scope}${upload === null ? '' : `; ${upload}`}`,
    hasNoData ? '–' : describeBudget(row.lost_s, row.rpo_s),
  ];
}

function printPlans(terminal: Terminal, systems: readonly SystemRow[]): void {
  const cells = systems.flatMap(({ system, answer, plan_only: plan }) =>
    plan === undefined ? [] : [[systemName(system), answer, describeRehearsals(plan)]],
  );
  if (cells.length > 0) terminal.line('', ...formatColumns(cells).map((line) => `  ${line}`));
}

function printTable(terminal: Terminal, systems: readonly SystemRow[]): void {
  if (systems.length === 0) return;
  const titles = ['System', 'Status', ...Object.values(PREREQUISITE_LABELS), 'Recovery time', 'Data loss'];
  const [head = '', ...lines] = formatColumns([titles, ...systems.map(toCells)]);
  const sites = Map.groupBy(systems, ({ site }) => site);
  terminal.line('', `  ${head}`);
  for (const [site, rows] of sites) {
    if (site !== null || sites.size > 1) terminal.line(terminal.paint('bold', site ?? 'Other systems'));
    for (const row of rows) terminal.line(`  ${paintState(terminal, row.verdict, lines[systems.indexOf(row)] ?? '')}`);
  }
}

function printRows({ terminal, command }: Output, systems: readonly SystemRow[]): void {
  const [worst] = systems;
  if (worst === undefined) return;
  const withPrerequisites = systems.filter(({ plan_only }) => plan_only === undefined);
  printTable(terminal, withPrerequisites);
  printPlans(terminal, systems);
  terminal.line('', `For the details of a system, run: ${command(['status', worst.system])}`);
}

function printNextSteps({ terminal, command }: Output, systems: readonly SystemRow[]): void {
  for (const { system } of systems.filter(({ is_left_down }) => is_left_down))
    terminal.line(
      `\nIf ${systemName(system)} is working again, run:`,
      `  ${command(['incident', 'mark-up', system, '--by', 'NAME'])}`,
    );
}

/** A plan has no backups to check, so its rehearsal counts instead. */
function isUnchecked({ verdict, checked, plan_only: plan }: SystemRow): boolean {
  return plan === undefined ? verdict === 'not-checked' || !checked : plan.last_rehearsal === null;
}

/** @param unloaded The number of runbooks that are invalid or missing. */
function exitStatusOf(systems: readonly SystemRow[], unloaded: number): ExitStatus {
  const isBad = (row: SystemRow): boolean =>
    row.verdict === 'not-ready' || row.verdict === 'down' || row.ransomware !== undefined || isUnchecked(row);
  return unloaded > 0 || systems.some(isBad) ? EXIT.bad : EXIT.good;
}

/** Only a whole server needs this code. */
async function loadStorage({ dataDir }: SystemsReader, named: NamedSystem, system: JudgedHome['systems'][number]) {
  if (system.source !== 'server') return undefined;
  const { viewStorage } = await import('../engine/features/status/storage/view-storage.ts');
  return viewStorage(dataDir, validRunbooksOf(named), system);
}

/** @throws EngineError `refused` if none of the system's runbooks is valid */
export async function printSystem(output: Output, folder: SystemsReader, named: NamedSystem): Promise<ExitStatus> {
  const { terminal } = output;
  const home = await loadHome(folder, Date.now(), validRunbooksOf(named));
  const [system] = home.systems;
  if (system === undefined) {
    const cause = named.entries[0]?.error;
    throw new EngineError('bad', `System ${named.id} cannot be loaded. ${cause?.message ?? ''}`.trim(), {
      hint: 'To check your files, run: blackstart runbook lint',
    });
  }
  const ids = withParts(validRunbooksOf(named)).map(({ front }) => front.id);
  const open = home.open_runs.filter(({ runbook }) => ids.includes(runbook.id));
  const runbooks = named.entries.map(({ id, path, runbook, error }) => ({
    id,
    title: runbook?.front.title ?? null,
    path,
    error: error?.toEnvelope() ?? null,
  }));
  const provided = findRequirements(
    folder.dataDir,
    validRunbooksOf(named),
    system.disk_space,
    system.loadComparisons().rebuild,
  );
  const storage = await loadStorage(folder, named, system);
  const health = viewHealth(folder, validRunbooksOf(named), system.inputs.attempts);
  terminal.document({
    system: toSystemJson(system),
    health_checks: health,
    requirements: provided?.requirements,
    storage,
    is_example: named.isExample,
    runbooks,
    open_runs: open,
    wrong_clock: home.wrong_clock,
  });
  printWrongClock(terminal, home);
  printRow(terminal, system, system.findings);
  if (system.disk_space !== undefined) terminal.line(`  Laptop disk:   ${describeLaptopNeeds(system.disk_space)}`);
  printFindings(output, findingsFor('status', system.findings), home);
  if (health !== undefined) terminal.line('', ...formatSystemHealth(terminal, health));
  if (storage !== undefined) printStorage(terminal, storage);
  else if (provided !== null) printRequirements(terminal, provided.site, provided.requirements);
  terminal.line('', named.isExample ? 'Runbooks (built-in example):' : 'Runbooks:');
  for (const entry of named.entries)
    terminal.line(`  ${entry.runbook === null ? terminal.paint('red', describeEntry(entry)) : describeEntry(entry)}`);
  printNextSteps(output, [system]);
  printOpenRuns(output, open);
  return exitStatusOf([system], runbooks.filter(({ error }) => error !== null).length);
}

function printWrongClock(terminal: Terminal, { wrong_clock: warning }: HomeView): void {
  if (warning !== undefined) terminal.line(terminal.paint('amber', warning), '');
}

function printNightlyServer({ terminal, command }: Output, server: HomeView['nightly_server']): void {
  if (server === undefined) return;
  terminal.line(`${describeFetchedKit(server, Date.now())} To look for a newer one, run: ${command(['kit', 'fetch'])}`);
  if (server.unreviewed.length > 0) terminal.line(terminal.paint('amber', describeUnreviewed(server)));
}

function printOutdatedPlan({ terminal, command }: Output, plan: HomeView['plan']): void {
  if (plan?.state === 'outdated')
    terminal.line('', terminal.paint('amber', plan.summary), 'To print a new one, run:', `  ${command(['plan'])}`);
}

function printOpenNormalLists({ terminal, command }: Output, lists: HomeView['normal'] = []): void {
  for (const list of lists) {
    const show = `  ${command(['normal', 'list', '--incident', list.incident])}`;
    terminal.line('', `${terminal.paint('amber', `${describeProgress(list)}.`)} To see what remains, run:`, show);
  }
}

function printOpenRuns({ terminal, command }: Output, open: HomeView['open_runs']): void {
  for (const { id, title } of open)
    terminal.line(`\n“${title}” is not finished. To resume, run:`, `  ${command(['resume', id])}`);
}

export function printMissingPaths({ terminal, command }: Output, missing: HomeView['missing_paths'] = []): void {
  if (missing.length === 0) return;
  terminal.line(
    '',
    terminal.paint('amber', describeMissingPaths(missing)),
    'To remove what was moved or deleted, run:',
    ...missing.map(({ added_from }) => `  ${command(['runbook', 'remove', added_from])}`),
  );
}

function printInvalidRunbooks({ terminal, command }: Output, count = 0): void {
  if (count === 0) return;
  const list = `  ${command(['runbook', 'list'])}`;
  terminal.line('', terminal.paint('amber', describeInvalidRunbooks(count)), 'To see the errors, run:', list);
}

const countUnloaded = ({ missing_paths = [], invalid_runbooks = 0 }: HomeView): number =>
  missing_paths.length + invalid_runbooks;

function printFirstSteps({ terminal, command }: Output, home: HomeView): void {
  const { unstarted_uses: uses } = home;
  if (countUnloaded(home) > 0) return;
  printUses({ terminal, command }, uses);
  terminal.line('', 'To test a single backup, run:', `  ${command(['prove', 'PATH'])}`);
  if (uses.includes('key')) terminal.line('To see it work first, run:', `  ${command(['demo'])}`);
}

export function printSystems({ terminal, command }: Output, home: JudgedHome, folder: SystemsReader): ExitStatus {
  const { dataDir, library } = folder;
  const { headline, detail, systems, incidents = [], open_runs: open } = home;
  const namespaces = systems.flatMap(({ system, source }) => (source === 'kubernetes' ? system : []));
  const clusters = findClusterRequirements(
    dataDir,
    namespaces,
    namespaces.length === 0 ? [] : library.inUse.runbooks(),
  );
  terminal.document({
    headline,
    systems: systems.map(toSystemJson),
    servers: home.servers,
    clusters: clusters.length === 0 ? undefined : clusters,
    findings: home.all_findings,
    map: home.map,
    single_points: toSinglePoints(home.all_findings),
    incidents,
    normal: home.normal,
    open_runs: open,
    last_tested: home.last_tested ?? null,
    kit: home.kit_status ?? null,
    nightly_server: home.nightly_server,
    plan: home.plan ?? null,
    missing_paths: home.missing_paths,
    invalid_runbooks: home.invalid_runbooks,
    wrong_clock: home.wrong_clock,
  });
  printWrongClock(terminal, home);
  const pause = describeLongPause(home, Date.now());
  const alarms = systems.flatMap(({ ransomware }) => ransomware ?? []);
  if (pause !== null && alarms.length === 0)
    terminal.line(
      terminal.paint('amber', pause.headline),
      pause.detail,
      home.nightly_server === undefined ? 'To test them now, run:' : 'To fetch it, run:',
      `  ${command(home.nightly_server === undefined ? ['prove', '--all'] : ['kit', 'fetch'])}`,
      '',
    );
  terminal.line(terminal.paint('bold', headline));
  if (detail !== '') terminal.line(detail);
  printNightlyServer({ terminal, command }, home.nightly_server);
  printOpenNormalLists({ terminal, command }, home.normal);
  printMissingPaths({ terminal, command }, home.missing_paths);
  printInvalidRunbooks({ terminal, command }, home.invalid_runbooks);
  printFindings({ terminal, command }, home.all_findings.filter(isToDo), { ...home, title: 'To do' });
  printMap(terminal, home.map);
  printRows({ terminal, command }, systems);
  for (const { cluster, requirements } of clusters)
    printRequirements(terminal, `cluster in place of ${cluster}`, requirements);
  printKitStatus({ terminal, command }, home.kit_status);
  printOutdatedPlan({ terminal, command }, home.plan);
  printNextSteps({ terminal, command }, systems);
  printOpenRuns({ terminal, command }, open);
  if (open.length === 0 && incidents.length > 0)
    terminal.line('\nTo close the incident, run:', `  ${command(['incident', 'close', '--by', 'NAME'])}`);
  if (systems.length === 0) printFirstSteps({ terminal, command }, home);
  if (open.length + incidents.length + alarms.length === 0)
    printNextStep({ terminal, command }, findSetupStep(folder, home));
  return exitStatusOf(systems, countUnloaded(home));
}
