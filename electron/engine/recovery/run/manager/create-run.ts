/**
 * Creates a run: validates the request, snapshots the runbook and journals the run with its selected restore points.
 */
import { describeOperator } from '../../../../contract/run/operator.ts';
import type { RunPace } from '../../../../contract/run/events.ts';
import type { NewEvent } from '../../../audit-log/journal/journal.ts';
import { type Answers, checkAnswers } from './answers.ts';
import {
  type FoundRunbook,
  type StartRequest,
  authenticateOperator,
  createRunSnapshot,
  paramsOfScope,
  type StartContext,
} from './start.ts';
import { validateStart } from './validate-start.ts';
import { planRun } from '../state/plan.ts';
import { packageDigest } from '../../../base/tool/installation.ts';
import type { AdmittedRun } from '../../incident/admit-run.ts';
import { findDownAtStart, readServiceStatus } from '../../../audit-log/service-status/service-status.ts';
import { VERSION } from '../../../base/platform/version.ts';
import { createRunDir } from '../steps/programs.ts';
import { runDirPath } from './read-runs.ts';
import { createRunId } from '../../../audit-log/journal/run-id.ts';
import { parseIncidentTimes } from '../../incident/incident-times.ts';
import { runbooksIn, type RunSnapshot } from '../../../../contract/run/snapshot.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { freezeRehearsal } from './throwaway-hosts.ts';
import type { ReadinessReport } from '../../../../contract/readiness.ts';
import { asChosen } from '../../point-selection/chosen-restore-points.ts';
import type { RestorePointListings, RestorePointOffer } from '../../point-selection/offer-restore-points.ts';
import { judgeStart, type StartJudgement } from './judge-start.ts';
import type { Entering } from './incident-of-run.ts';
import type { RecoverySizes } from '../../../rebuild/restored-sizes.ts';
import type { Transfer } from '../../../../contract/transfer-forecast.ts';
import { asEventData } from './live-run.ts';
import { UNTESTED_REASON } from '../../../../contract/vocabulary.ts';
import { PLAN_VERSION } from '../state/plan-version.ts';
import { isRebuild } from '../../../../contract/step.ts';
import { exampleOfDemo } from '../../../../contract/demo.ts';

interface Surroundings {
  sources: StartContext;
  measured: Record<string, number>;
  engine: { pid: number; start_time: string | null; boot: string };
  transferOf(runbook: Runbook, sizes: RecoverySizes): Transfer | undefined;
  admit(
    request: Omit<Entering, 'run' | 'runbook' | 'by' | 'expected_ms'>,
    run: string,
    runbook: Runbook,
    by: string | null,
  ): AdmittedRun | null;
}

interface NewRun {
  request: StartRequest;
  found: FoundRunbook;
  pace: RunPace;
  answers: Answers | undefined;
}

export const readWhatHappened = ({ what }: Pick<StartRequest, 'what'>): string | undefined =>
  what?.trim().slice(0, 300) || undefined;

async function freezeRun(
  deps: RunManagerDeps,
  { sources, measured }: Pick<Surroundings, 'sources' | 'measured'>,
  { request: { mode, placement }, found, answers }: Omit<NewRun, 'pace'>,
  { run, given, triesSandbox }: { run: string; given: StartRequest['params']; triesSandbox: boolean },
): Promise<RunSnapshot> {
  const options = { given, mode, runDir: runDirPath(deps.dataDir, run), complete: true };
  const freeze = (context: StartContext, root: Runbook) => createRunSnapshot(context, root, options, measured);
  const snapshot = triesSandbox
    ? await freezeRehearsal(freeze, sources, { root: found.runbook, placement }, deps)
    : freeze(sources, found.runbook);
  if (answers !== undefined) checkAnswers(answers, planRun(snapshot));
  return snapshot;
}

/**
 * Throws what `createRun` would throw about the request, but records nothing.
 * @returns Parameters that mean the same at any later time: restore points are pinned, and times are absolute.
 */
export async function validateRun(
  deps: RunManagerDeps,
  surroundings: Pick<Surroundings, 'sources' | 'measured'>,
  wanted: Omit<NewRun, 'pace'>,
  listings?: RestorePointListings,
): Promise<Record<string, string>> {
  const { request, found } = wanted;
  const judgement = await judgeStart(deps, surroundings.sources, found.runbook, request, listings);
  const { params } = judgement;
  validateStart(request, found, judgement, deps);
  const { root } = await freezeRun(deps, surroundings, wanted, {
    run: createRunId(deps.clock.now()),
    given: params,
    triesSandbox: false,
  });
  const times = Object.entries(root.params).filter(
    ([name]) => name in params && root.runbook.front.params?.[name]?.type === 'datetime',
  );
  return { ...params, ...Object.fromEntries(times) };
}

const clockWarningOf = (report: ReadinessReport | undefined): { wrong_clock?: string } =>
  report?.wrong_clock === undefined ? {} : { wrong_clock: report.wrong_clock };

const reasonOf = (request: StartRequest, { isUntested }: StartJudgement): string | null =>
  request.proceed_not_ready ?? (isUntested ? UNTESTED_REASON : null);

const companyOf = ({ placement }: StartRequest): { rehearsed_with?: string[] } =>
  placement?.host === undefined ? {} : { rehearsed_with: placement.host.rehearsedWith };

/** A rebuild and a demo show what Blackstart does by itself, so nobody walks through their other steps. */
function attendanceOf({ mode, isAttended }: StartRequest, runbook: Runbook): { attended?: true } {
  const isAutomated = isRebuild(runbook) || exampleOfDemo(runbook.front.id) !== undefined;
  return mode === 'rehearsal' && isAttended === true && !isAutomated ? { attended: true } : {};
}

export const fetchChoiceOf = (start: Pick<StartRequest, 'fetch_on_target'>): { fetch_on_target?: true } =>
  start.fetch_on_target === true ? { fetch_on_target: true } : {};

/** Returns the ID of the new run. */
export async function createRun(
  deps: RunManagerDeps,
  { sources, measured, engine, admit, transferOf }: Surroundings,
  { request, found, pace, answers }: NewRun,
): Promise<string> {
  const { clock, journal, dataDir, people } = deps;
  const judgement = await judgeStart(deps, sources, found.runbook, request);
  const { state, report, offers, params, sizes } = judgement;
  const own = paramsOfScope(request.params, '');
  const faults = deps.faults?.(found.runbook, withoutLatestCopies(own, offers)) ?? [];
  const short_of = validateStart(request, found, judgement, deps);
  const operator = await authenticateOperator(people, request.mode, request);
  const run = createRunId(clock.now());
  const triesSandbox = request.mode === 'rehearsal';
  const snapshot = await freezeRun(
    deps,
    { sources, measured },
    { request, found, answers },
    { run, given: params, triesSandbox },
  );
  const down = findDownAtStart(
    request.mode,
    request.dead ?? [],
    runbooksIn(snapshot),
    () => readServiceStatus(journal).dead,
  );
  const said = readWhatHappened(request);
  const admitted = admit(
    { ...request, what: said },
    run,
    found.runbook,
    operator === null ? (request.by ?? null) : describeOperator(operator),
  );
  const what = said ?? admitted?.what;
  const run_dir = createRunDir(dataDir, run);
  const { declared_at, outage_at } = admitted ?? parseIncidentTimes(request, clock.now());
  const { front, sha256 } = found.runbook;
  const transfer = transferOf(found.runbook, sizes);
  journal.startRunKey(run);
  const actor = operator === null ? 'engine' : `person/${operator.id}`;
  const created: NewEvent = {
    type: 'run.created',
    run,
    actor,
    data: {
      mode: request.mode,
      runbook: { id: front.id, sha256 },
      title: front.title,
      system: front.system,
      snapshot: { ...journal.blobs.put(Buffer.from(JSON.stringify(snapshot))) },
      plan_version: PLAN_VERSION,
      signature: found.signature.state,
      vouched: { signers: [...found.signature.signers], version: found.signature.version ?? null },
      blackstart: { version: VERSION, bundle: packageDigest() },
      outage_at,
      declared_at,
      operator,
      pace,
      engine,
      acknowledged_unsigned: request.acknowledge_unsigned ?? null,
      proceeded_not_ready: reasonOf(request, judgement),
      readiness: state,
      ...clockWarningOf(report),
      ...keepReadiness(
        journal,
        request.mode !== 'live' && down.length > 0 ? deps.checked?.(found.runbook, own, down) : report,
      ),
      run_dir,
      ...(what === undefined ? {} : { what }),
      ...(admitted === null ? {} : { incident: { ...admitted.incident } }),
      ...(request.isContinuous === true ? { continuous: true } : {}),
      ...attendanceOf(request, found.runbook),
      ...companyOf(request),
      ...(transfer && { transfer }),
      ...fetchChoiceOf(request),
      ...(faults.length === 0 ? {} : { faults }),
      ...(request.mode === 'live' || down.length > 0 ? { dead: down } : {}),
      ...(short_of.length === 0 ? {} : { short_of: short_of.map((row) => ({ ...row })) }),
    },
  };
  const chosen = offers.flatMap((offer) => asChosen(offer) ?? []);
  journal.appendAll([
    created,
    ...chosen.map((data): NewEvent => ({ type: 'copy.chosen', run, actor, data: asEventData(data) })),
  ]);
  return run;
}

/** The checks record their results for the latest restore point without its name, which the start has pinned. */
function withoutLatestCopies(
  params: StartRequest['params'],
  offers: readonly RestorePointOffer[],
): Record<string, string> {
  const latest = offers.filter(({ chosen, copies }) => chosen === copies.find((one) => one.is_other_series !== true));
  return Object.fromEntries(Object.entries(params).filter(([name]) => !latest.some((offer) => offer.name === name)));
}

export function keepReadiness({ blobs }: RunManagerDeps['journal'], report: ReadinessReport | undefined) {
  if (report === undefined) return {};
  const { sha256, size } = blobs.put(Buffer.from(JSON.stringify(report)));
  return { checked: { sha256, size } };
}
