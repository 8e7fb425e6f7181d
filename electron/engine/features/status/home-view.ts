/**
 * Builds the home view: one row per system, worst first, and an overall headline. No side effects, because the caller
 * collects the input.
 */
import { isKnownGap, type ActionItem } from '../../../contract/after-action.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { describeLastClean, RANSOMWARE } from '../../../contract/comparison.ts';
import { DEMO_ID, SHOP_DEMO_ID } from '../../../contract/demo.ts';
import { mostUrgentWork, type HomeView, type SystemRow, type UnloadedRunbooks } from '../../../contract/home.ts';
import { type IncidentView, isDeclaredIncident } from '../../../contract/incident-view.ts';
import { SystemVerdict } from '../../../contract/prerequisites.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { joinWithAnd, systemName, pluralize, formatDuration, formatUtcDateTime } from '../../../contract/wording.ts';
import type { KitStatus } from '../../../contract/kit.ts';
import type { RecoveryMap } from '../../../contract/recovery-map.ts';
import { listFailedKeys } from './key-findings.ts';
import { buildRecoveryMap } from './map/recovery-map.ts';
import {
  chainOf,
  idsByTitle,
  type JudgedSystem,
  runbooksOf,
  type SystemFacts,
  systemRow,
  withoutInputs,
} from './system-row.ts';
import { findingsFor } from '../../../contract/findings.ts';
import { isShownAsPlan } from '../../../contract/plan-only.ts';
import { Use } from '../../../contract/uses.ts';
import { isImported } from '../../runbooks/format/drafts/imported-steps.ts';

export interface HomeFacts extends SystemFacts {
  examples: { hidden: boolean; runbooks: readonly Runbook[] };
  unloaded?: UnloadedRunbooks;
  isKeyLocked?: boolean;
  hasTimer?: boolean;
  dead: readonly string[];
  /** Most urgent first. */
  findings: readonly ActionItem[];
}

export interface JudgedHome extends HomeView {
  systems: JudgedSystem[];
  /** The kit's status takes long to read, so it is not one of the facts. */
  mapWith(kit: KitStatus | undefined): RecoveryMap;
}

/** Returns the view for the window. */
export function toHomeView({ mapWith: _mapWith, systems, ...home }: JudgedHome): HomeView {
  return { ...home, systems: systems.map(withoutInputs) };
}

export function judgeHome(facts: HomeFacts): JudgedHome {
  const { examples, unloaded = { invalid_runbooks: 0, missing_paths: [] } } = facts;
  const exampleIds = new Set(examples.runbooks.map(({ front }) => front.id));
  const own = facts.runbooks.filter(({ front }) => !exampleIds.has(front.id));
  const systems = systemRows({ ...facts, runbooks: own });
  const tested = findLastTest(facts, own);
  const samples = examples.runbooks.filter(({ front }) => front.id !== DEMO_ID);
  const exampleRows = examples.hidden ? [] : systemRows({ ...facts, runbooks: samples });
  const open = liveFirst(facts.runs.filter(({ state }) => state !== 'succeeded' && state !== 'aborted'));
  const incidents = liveFirst((facts.incidents ?? []).filter(({ state }) => state === 'open'));
  const urgent = mostUrgentWork(incidents.find(isDeclaredIncident), open[0]);
  const [report] = own.flatMap(({ front }) => facts.readiness.get(front.id) ?? []);
  const servers = facts.servers?.(own);
  const ofServers = (servers ?? []).flatMap((server) => facts.serverFindings(server));
  const ofSystems = systems.flatMap((row) => row.findings);
  const ofKeys = listFailedKeys(facts.escrowed ?? [], ofSystems);
  return {
    ...(urgent !== null && 'incident' in urgent
      ? incidentHeadline(urgent.incident, [...systems, ...exampleRows])
      : headline(systems, open, unloaded)),
    ...(tested && { last_tested: tested }),
    ...(facts.nightlyServer && { nightly_server: facts.nightlyServer.status }),
    ...(report?.wrong_clock === undefined ? {} : { wrong_clock: report.wrong_clock }),
    setup: {
      is_key_locked: facts.isKeyLocked,
      ...(facts.kitKey === undefined ? {} : { kit_key: facts.kitKey }),
    },
    systems,
    mapWith: (kit) =>
      buildRecoveryMap({
        chain: chainOf(facts),
        systems,
        escrowed: facts.escrowed ?? [],
        kitKey: facts.kitKey,
        kit,
        replacements: facts.replacementsOf?.(own, systems) ?? new Map(),
      }),
    all_findings: findingsFor('status', [...ofSystems, ...ofServers, ...ofKeys]),
    ...(servers && { servers }),
    ...unloaded,
    unstarted_uses: listUnstartedUses(facts, own, systems),
    demo: viewDemo(facts),
    examples: {
      hidden: examples.hidden,
      all: systemsOf(samples).map((system) => ({ system, runbooks: idsByTitle(runbooksOf(system, samples)) })),
      systems: exampleRows.map(withoutInputs),
    },
    dead: [...facts.dead],
    drills: facts.drills.map(({ title, runbook, kind, at, overdue_days }) => ({
      title,
      runbook,
      kind,
      at,
      overdue_days,
    })),
    findings: facts.findings
      .filter((item) => !item.closed && !isKnownGap(item))
      .map(({ id, title, runbook, due, severity, status, overdue_days }) => ({
        id,
        title,
        runbook,
        due,
        severity: severity ?? 'medium',
        status,
        overdue_days,
      })),
    open_runs: open,
    incidents,
  };
}

function findLastTest(
  { marks, nightlyServer, hasTimer = false }: HomeFacts,
  own: readonly Runbook[],
): HomeView['last_tested'] {
  const here = marks.findLast(({ runbook }) => own.some(({ front }) => front.id === runbook))?.at;
  const there = nightlyServer?.results?.systems.flatMap(({ result }) => result.backup?.at ?? []) ?? [];
  const at = [here ?? [], there].flat().toSorted().at(-1);
  return at === undefined ? undefined : { at, has_timer: hasTimer || nightlyServer !== undefined };
}

function systemsOf(runbooks: readonly Runbook[]): string[] {
  return [...new Set(runbooks.map(({ front }) => front.system))];
}

function listUnstartedUses(
  { escrowed = [] }: HomeFacts,
  own: readonly Runbook[],
  systems: readonly SystemRow[],
): Use[] {
  const isStarted = {
    system: systems.some(({ plan_only }) => plan_only === undefined),
    plan: systems.some(({ plan_only }) => plan_only !== undefined) || own.some(isImported),
    key: escrowed.length > 0,
  };
  return Use.options.filter((use) => !isStarted[use]);
}

function viewDemo({ runs }: HomeFacts): HomeView['demo'] {
  const last = runs.find(({ runbook, state }) => runbook.id === SHOP_DEMO_ID && state === 'succeeded');
  return { run: last?.id ?? null, is_supported: process.platform !== 'win32' };
}

function systemRows(facts: HomeFacts): JudgedSystem[] {
  const known = new Map<string, JudgedSystem | null>();
  return systemsOf(facts.runbooks)
    .map((system) => systemRow(system, facts, known))
    .sort(
      (a, b) =>
        Number(b.ransomware !== undefined) - Number(a.ransomware !== undefined) ||
        Number(b.suspicion !== undefined) - Number(a.suspicion !== undefined) ||
        SystemVerdict.options.indexOf(a.verdict) - SystemVerdict.options.indexOf(b.verdict) ||
        compareCodeUnits(a.system.toLowerCase(), b.system.toLowerCase()),
    );
}

/** Moves live recoveries ahead of exercises and otherwise preserves the order. */
function liveFirst<T extends { mode: string }>(things: readonly T[]): T[] {
  return [...things.filter(({ mode }) => mode === 'live'), ...things.filter(({ mode }) => mode !== 'live')];
}

type Headline = { headline: string; detail: string };

const MAX_NAMES_IN_HEADLINE = 4;

const nameOrCount = (names: readonly string[]): string =>
  names.length > MAX_NAMES_IN_HEADLINE ? `${names.length} systems` : joinWithAnd(names);

function incidentHeadline({ title, mode, total, members }: IncidentView, systems: readonly SystemRow[]): Headline {
  const names = (states: readonly string[]): string[] => [
    ...new Set(members.filter(({ state }) => states.includes(state)).map(({ system }) => systemName(system))),
  ];
  const back =
    total.of === 0
      ? 'No systems have been added yet.'
      : `${total.recovered} of ${pluralize(total.of, 'system', 'systems')} recovered.`;
  const last =
    total.forecast_s === null
      ? ''
      : ` Full recovery is expected ${formatDuration(total.forecast_s)} after the incident start.`;
  if (mode !== 'live') return { headline: `Incident rehearsal in progress: ${title}`, detail: `${back}${last}` };
  const down = names(['blocked', 'ready', 'open', 'ended']);
  const row = systems.find(({ system, verdict }) => verdict === 'down' && down.includes(systemName(system)));
  if (down.length === 0 && total.of > 0)
    return {
      headline: `Recovery of ${nameOrCount(names(['recovered']))} has ended`,
      detail: 'Review the result, then close the incident.',
    };
  if (row === undefined) return { headline: `Open incident: ${title}`, detail: `${back}${last}` };
  return {
    headline: `${nameOrCount(down)} ${down.length === 1 ? 'is' : 'are'} ${row.answer.replace('Down', 'down')}`,
    detail: total.of === 1 ? row.because : `${back}${last}`,
  };
}

/** "No systems" and "all are ready" would both be false while a system cannot be loaded. */
function unloadedHeadline(systems: readonly SystemRow[], unloaded: UnloadedRunbooks): Headline | null {
  const count = unloaded.missing_paths.length + unloaded.invalid_runbooks;
  if (count === 0 || systems.some(({ verdict, ransomware }) => verdict !== 'ready' || ransomware !== undefined))
    return null;
  return systems.length === 0
    ? { headline: 'Your systems cannot be loaded', detail: 'They cannot be checked or recovered until this is fixed.' }
    : { headline: 'Some runbooks cannot be loaded', detail: 'The systems that were loaded are ready.' };
}

function headline(systems: readonly SystemRow[], open: readonly RunSummary[], unloaded: UnloadedRunbooks): Headline {
  const live = open.find(({ mode }) => mode === 'live');
  if (live !== undefined)
    return {
      headline: `Live recovery in progress: ${live.title}`,
      detail: 'Open the run to continue. All recorded progress is saved.',
    };
  return unloadedHeadline(systems, unloaded) ?? systemsHeadline(systems);
}

function systemsHeadline(systems: readonly SystemRow[]): Headline {
  const [worst] = systems;
  if (worst === undefined) return { headline: 'No systems added yet', detail: '' };
  const name = systemName(worst.system);
  if (worst.ransomware !== undefined) {
    const names = systems.flatMap(({ system, ransomware }) => (ransomware === undefined ? [] : [systemName(system)]));
    return { headline: `${RANSOMWARE} in the backups of ${joinWithAnd(names)}`, detail: describeCleanBackups(systems) };
  }
  if (worst.verdict === 'down') {
    const down = systems.flatMap(({ system, verdict }) => (verdict === 'down' ? systemName(system) : []));
    return { headline: `${nameOrCount(down)} ${down.length === 1 ? 'is' : 'are'} down`, detail: worst.because };
  }
  if (systems.every(isShownAsPlan))
    return systems.length === 1
      ? { headline: `${name} has a recovery plan`, detail: 'Its backups are not tested.' }
      : { headline: `${systems.length} systems have a recovery plan`, detail: 'Their backups are not tested.' };
  const ready = systems.filter(({ verdict }) => verdict === 'ready').length;
  // The findings follow the headline, so it gives no reason.
  if (ready < systems.length)
    return { headline: `${ready} of ${pluralize(systems.length, 'system is', 'systems are')} ready`, detail: '' };
  if (ready === 1) return { headline: `${name} is ready`, detail: worst.because };
  return {
    headline: `All ${ready} systems are ready`,
    detail: 'Each was started from its backups in the last 90 days.',
  };
}

function describeCleanBackups(systems: readonly SystemRow[]): string {
  const times = systems.flatMap(({ system, ransomware, suspicion }) => {
    if (ransomware === undefined) return [];
    const first =
      suspicion === undefined
        ? ''
        : ` The first signs are in a backup from ${formatUtcDateTime(suspicion.first_sign_at)}.`;
    return [`For ${systemName(system)}, ${describeLastClean(suspicion ?? ransomware)}.${first}`];
  });
  const others = systems.flatMap(({ system, ransomware, suspicion }) =>
    ransomware === undefined && suspicion !== undefined ? [systemName(system)] : [],
  );
  const spread = others.length === 0 ? [] : [`Later backups of ${joinWithAnd(others)}, on the same host, are suspect.`];
  return [...times, ...spread].join(' ');
}
