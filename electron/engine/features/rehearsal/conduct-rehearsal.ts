/** Rehearses systems with their dependencies to the end, and gives each its own result. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import { type IncidentStart, LATEST } from '../../../contract/incident-start.ts';
import { describeDataOnly } from '../../../contract/rebuild.ts';
import { dependenciesOf, dependsOnAll } from '../../../contract/recovery-order.ts';
import type { RunView } from '../../../contract/run.ts';
import { judgeRun } from '../../../contract/run/outcome.ts';
import type { SystemRehearsal } from '../../../contract/system-rehearsal.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findIncident } from '../../recovery/incident/incidents.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { type RunEnd, runWithAnswers } from '../../recovery/run/manager/run-with-answers.ts';
import { driveIncident, type DriveOptions } from '../start-incident/drive-incident.ts';
import { type SelectedSystem, selectSystems } from '../start-incident/select-systems.ts';
import { RehearsalHosts } from '../start-incident/rehearsal-hosts.ts';
import { admitRun } from '../../recovery/incident/admit-run.ts';

export interface Rehearsed {
  result: SystemRehearsal;
  /** The error if it could not start. */
  outcome: RunEnd | EngineError;
}

type Request = Omit<IncidentStart, 'mode'>;
type Options = Pick<DriveOptions<RunEnd>, 'drive' | 'signal' | 'answersOf' | 'deadOf' | 'isTolerant'>;
type Ended = { view: RunView; outcome: RunEnd };

const STOPPED = 'The rehearsal was stopped.';

interface Ends {
  endOf: (system: SelectedSystem) => Ended | EngineError;
  /** What concerns all systems, such as a host that could not be removed. */
  faults: string[];
}

/** The dependencies are included even if the system joins an incident. */
export const selectRehearsed = (folder: DataFolder, { systems }: Request): SelectedSystem[] =>
  selectSystems(folder, { systems, mode: 'rehearsal' });

/**
 * Returns the results in recovery order. A run that has failed or waits is left parked.
 * @throws EngineError if nothing could be started.
 */
export async function conductRehearsal(folder: DataFolder, request: Request, options: Options): Promise<Rehearsed[]> {
  const selected = selectRehearsed(folder, request);
  const [first, ...others] = selected;
  if (first === undefined) return [];
  const runSeveral = request.incident === undefined ? runTogether : runInTurn;
  const { endOf, faults } = await (others.length === 0
    ? runAlone(folder, first, request, options)
    : runSeveral(folder, request, options));
  const hasStopped = (one: SelectedSystem): boolean => {
    const end = endOf(one);
    return end instanceof EngineError || end.view.state !== 'succeeded';
  };
  return selected.map((one) => {
    const about = { system: one.system, is_dependency: one.isDependency === true };
    const end = endOf(one);
    if (end instanceof EngineError) return { result: { ...about, ...notStarted(end) }, outcome: end };
    const { view, outcome } = end;
    const needed = dependsOnAll(dependenciesOf(selected), one.system);
    const isBlocked =
      view.rebuild?.lacking !== undefined && selected.some((other) => needed.has(other.system) && hasStopped(other));
    const ok = isFaultless(view) && !isBlocked && faults.length === 0;
    const problem = [describeProblem(end) ?? [], faults].flat().join(' ') || null;
    return { result: { ...about, run: view.id, ok, problem }, outcome };
  });
}

export const notStarted = (error: EngineError) => ({
  run: null,
  ok: false,
  problem: `The rehearsal failed to start. ${describeError(error)}`,
});

/** One system needs no order, so it opens no incident. */
async function runAlone(
  { runs }: DataFolder,
  selected: SelectedSystem,
  request: Request,
  options: Options,
): Promise<Ends> {
  const { system, locator: id, problem } = selected;
  if (problem !== null) throw problem;
  const params = request.params?.[system] ?? {};
  const live = await runs.start({ ...request, id, mode: 'rehearsal', params }, 'auto', options.answersOf?.(system));
  const outcome = await options.drive(live);
  return { endOf: () => ({ view: runs.view(live.id), outcome }), faults: [] };
}

async function runTogether(folder: DataFolder, request: Request, options: Options): Promise<Ends> {
  const faults: string[] = [];
  const drive = async (live: LiveRun): Promise<Ended> => {
    const outcome = await options.drive(live);
    return { view: folder.runs.view(live.id), outcome };
  };
  const { begun, driven, errors } = await driveIncident(
    folder,
    { ...options, drive, pace: 'auto', isJointRehearsal: true, onFault: (text) => void faults.push(text) },
    (conductor) => conductor.start({ ...request, mode: 'rehearsal', restore_point: LATEST }),
  );
  if (begun === undefined || errors.length > 0) throw errors[0];
  const { plans } = findIncident(folder.journal, begun.id);
  const endOf: Ends['endOf'] = ({ system, runbook }) => {
    const { code = 'waiting', text = STOPPED } = plans.get(runbook.front.id)?.failure ?? {};
    return driven.find(({ view }) => view.system === system) ?? new EngineError(code, text);
  };
  return { endOf, faults };
}

/** An incident that a person has opened stays theirs: only the named system joins it, and nothing closes it. */
async function runInTurn(folder: DataFolder, request: Request, options: Options): Promise<Ends> {
  const { runs } = folder;
  const systems = selectRehearsed(folder, request).map((one) => ({
    ...one,
    params: request.params?.[one.system] ?? {},
  }));
  for (const { isDependency, runbook } of systems)
    if (isDependency !== true) requireAdmission(folder, request, runbook.front.id);
  const ends = new Map<string, Ended | EngineError>();
  const endOf = (runbook: string) =>
    ends.get(runbook) ?? new EngineError('waiting', STOPPED, { hint: 'Start it again.' });
  const findRun = (runbook: string) => {
    const end = endOf(runbook);
    return end instanceof EngineError ? describeError(end) : runs.stateOf(end.view.id);
  };
  const hosts = new RehearsalHosts(folder, systems);
  const rehearse = async ({ system, locator: id, params, isDependency }: (typeof systems)[number]): Promise<Ended> => {
    const fields = isDependency ? { operator: request.operator } : request;
    const placement = await hosts.place(system, findRun);
    const start = { ...fields, id, params, placement, dead: options.deadOf?.(system) };
    const live = await runs.start({ ...start, mode: 'rehearsal' }, 'auto', options.answersOf?.(system));
    const outcome = await options.drive(live);
    return { view: runs.view(live.id), outcome };
  };
  try {
    for (const one of systems)
      if (!options.signal.aborted) ends.set(one.runbook.front.id, await rehearse(one).catch(asEngineError));
  } finally {
    await hosts.release();
  }
  return { endOf: ({ runbook }) => endOf(runbook.front.id), faults: [] };
}

/** A run that the incident would refuse must not start its dependencies first. */
function requireAdmission({ journal, runs }: DataFolder, request: Request, runbook: string): void {
  const { incident = '', operator, by = operator ?? null, despite_dependencies: despite } = request;
  admitRun(journal, { incident, runbook, mode: 'rehearsal', by, despite }, runs.incidentStates());
}

function asEngineError(thrown: unknown): EngineError {
  if (thrown instanceof EngineError) return thrown;
  throw thrown;
}

/** What could be rehearsed has worked. The rehearsal may still be incomplete. */
function isFaultless(view: RunView): boolean {
  return view.state === 'succeeded' && judgeRun(view)?.grade !== 'failed';
}

function describeProblem({ view, outcome: { state, why } }: Ended): string | null {
  const { steps, rebuild } = view;
  const dataOnly = rebuild?.lacking === undefined ? null : describeDataOnly(rebuild.lacking);
  if (isFaultless(view)) return dataOnly;
  if (state === 'succeeded') return [toSentence(why), dataOnly ?? []].flat().join(' ');
  const failed = steps.find((step) => step.state === 'failed');
  const missing = steps.flatMap((step) => step.missing);
  const reason =
    missing.length > 0
      ? `Install ${missing.join(' and ')}, then rehearse the runbook.`
      : toSentence(failed?.reason ?? why);
  return `The rehearsal stopped${failed === undefined ? '' : ` at "${failed.title}"`}. ${reason}`;
}

/** Ends those of the runs that are parked. */
export async function abortUnfinished(folder: DataFolder, ids: readonly (string | null)[], by: string): Promise<void> {
  const { runs, people, dataDir } = folder;
  const abort = { reason: 'The rehearsal did not complete', by };
  for (const id of ids) {
    if (id === null || runs.stateOf(id).finished !== null) continue;
    await runWithAnswers(await runs.resume(id, { pace: 'auto', abort }), {}, { people, folder: dataDir, env: {} });
  }
}
