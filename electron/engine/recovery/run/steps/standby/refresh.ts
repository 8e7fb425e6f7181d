/**
 * What a rehearsal does in addition on a standby. Its restores build the state `next` beside `current`, and its services
 * only write to layers and copies. At its end, one rename switches to the new state.
 */
import { judgeChecks } from '../../../../../contract/health-results.ts';
import { hasFailedComparison } from '../../../../../contract/recovery-time.ts';
import { STAGE_FACTS } from '../../../../../contract/stage-request.ts';
import { type HeldStep, StandbyState, timeOfHeldData } from '../../../../../contract/standby.ts';
import { stageRequestOf } from '../../../../../contract/step.ts';
import { sum } from '../../../../../contract/sum.ts';
import { ATTRIBUTES_OUTCOME } from '../../../../../contract/run/lost-attributes.ts';
import { formatUtcDateTime, iso, joinWithAnd, truncate } from '../../../../../contract/wording.ts';
import { tarOfFiles } from '../../../../backups/transfer/write-tar.ts';
import { attempt, parseJson } from '../../../../base/platform/attempt.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { script } from '../../../../databases/core/load-target.ts';
import { COPY_MS, keepDirectory, listHeldServers } from '../../../../platforms/standby/data-directories.ts';
import type { RebuildContext, RunStandby } from '../../../../rebuild/context.ts';
import { serverOfTarget } from '../../../../rebuild/database-servers.ts';
import { RebuildProblem } from '../../../../rebuild/host.ts';
import { identifyStandby } from '../../../../runbooks/system-file/standby-of.ts';
import { measureSteps } from '../../rules/rehearsed-times.ts';
import { measureCoverage } from '../../state/coverage.ts';
import type { RunState, StepState } from '../../state/state.ts';
import { readMeasurement } from '../measured-restores.ts';
import type { RunContext } from '../run-context.ts';
import { digestOfRequest, recordsOf, requestOf } from './standby-of-run.ts';
import type { VerifiedPoint } from './standby-records.ts';
import { withDigests } from '../../../../backups/target-restore/standby/digests.ts';

const BEGIN = scriptFile(new URL('./begin-refresh.sh', import.meta.url));
const LIST = 'ls "$1/next"; cat "$1/current/state.json" 2> /dev/null || :';
const SWITCH = withDigests(scriptFile(new URL('./switch-state.sh', import.meta.url)));
const COVER = 'mount -t tmpfs -o ro,mode=0 cover "$1"';
/** Their clients reach the host, where a failover finds out whether their data directory is in place. */
const HELD_SERVERS: ReadonlySet<unknown> = new Set(['postgres', 'mysql']);

/** A failover does not spend that time. */
const SECONDS_OF_COPIES = new WeakMap<RunContext, number>();

/** The script sees the system's folder, which stays covered for all other processes. */
const uncovered = (text: string, folder: string): string[] => [
  'unshare',
  '--mount',
  ...script([`umount "$1" 2> /dev/null\n${text}`], folder),
];

export class Refresh implements RunStandby {
  readonly #run: RunContext;
  readonly #folder: string;

  constructor(run: RunContext, folder: string) {
    this.#run = run;
    this.#folder = folder;
  }

  async beforeRestores({ host }: RebuildContext): Promise<void> {
    const begin = script([BEGIN], this.#folder);
    await host.run('Remove what an earlier refresh has left', begin, undefined, { timeoutMs: COPY_MS });
  }

  async beforeServices(context: RebuildContext): Promise<void> {
    const { host } = context;
    // An earlier attempt has started services, which may have written to the databases.
    if ((await host.try(['mountpoint', '-q', this.#folder])).ok) return;
    const restored = listRestores(this.#run.runState).flatMap((step) => serverOfStep(context, step)?.id ?? []);
    const startedAt = performance.now();
    for (const held of listHeldServers(context).filter(({ server }) => restored.includes(server.id)))
      await keepDirectory(context, held, `${this.#folder}/next`);
    SECONDS_OF_COPIES.set(this.#run, Math.floor((performance.now() - startedAt) / 1000));
    await host.run("Hide the standby's data from the services", script([COVER], this.#folder));
  }

  async keep(context: RebuildContext): Promise<void> {
    const { runState } = this.#run;
    const { runbook } = runState.plan.snapshot.root;
    const records = recordsOf(this.#run);
    const about = identifyStandby(runbook);
    const hold = (reason: string): string => {
      records.record({ type: 'standby.held', data: { ...about, reason: truncate(reason, 1000) } });
      return `${reason} The standby keeps its earlier data.`;
    };
    // The run's own result has this reason.
    const flaw = findFlaw(runState);
    if (flaw !== null) return context.print(hold(flaw));

    await context.begin('Verify the restored backups');
    const names = [...runState.restoredCopies].map(([step, { copy }]) => [step, copy] as const);
    const verified = await records.verify(runbook.path, new Map(names), context.signal);
    if (typeof verified === 'string') throw new RebuildProblem(hold(verified));

    const listing = await context.host.run('List the new state', uncovered(LIST, this.#folder), undefined, {
      isUnmasked: true,
    });
    const lines = listing.stdout.split('\n');
    const state = this.#describe(context, verified, new Set(lines));
    const earlier = attempt(() => StandbyState.parse(parseJson(lines.find((line) => line.startsWith('{')) ?? '')));
    if (earlier !== null && isOlder(state, earlier))
      return context.print('The standby keeps its data, which is newer.');

    const input = { bytes: Buffer.concat([...tarOfFiles(this.#listRecords(state))]) };
    await context.host.run('Switch to the new state', uncovered(SWITCH, this.#folder), input, { timeoutMs: COPY_MS });
    const { seconds, not_held } = state;
    const restore_seconds = measureSeconds(runState, listRestores(runState));
    const data_at = timeOfHeldData(state);
    records.record({ type: 'standby.refreshed', data: { ...about, data_at, seconds, restore_seconds, not_held } });
    if (data_at !== null) context.print(`The standby has the data of ${formatUtcDateTime(data_at)}.`);
    if (not_held.length > 0) context.print(`A failover still needs the store for ${joinWithAnd(not_held)}.`);
  }

  /** @param items The names in the new state's folder. */
  #describe(
    context: RebuildContext,
    verified: ReadonlyMap<string, VerifiedPoint>,
    items: ReadonlySet<string>,
  ): StandbyState {
    const { runState, clock } = this.#run;
    const servers = listHeldServers(context).filter(({ item }) => items.has(item));
    const restores = listRestores(runState).flatMap((step) => {
      const request = requestOf(this.#run, step);
      const found = verified.get(step.plan.path);
      if (request === undefined || found === undefined) return [];
      const server = servers.find((one) => one.server === serverOfStep(context, step))?.server;
      const hasAttributes = step.captures[`${request.prefix}_${ATTRIBUTES_OUTCOME}`] !== 'lost';
      const facts = Object.fromEntries(
        STAGE_FACTS.map((fact) => [fact, step.captures[`${request.prefix}_${fact}`] ?? '']),
      );
      const held: HeldStep = { slot: found.slot, request: digestOfRequest(request), facts };
      if (server !== undefined) held.server = { id: server.id, version: server.version };
      const isHeld = server !== undefined || (items.has(request.prefix) && hasAttributes);
      return { request, held, isHeld, point: asHeld(found.point, facts) };
    });
    // A restore point is only offered if the standby has all that the run takes from it.
    const lacking = restores.filter(({ isHeld }) => !isHeld);
    const whole = restores.filter(({ held }) => !lacking.some((one) => one.held.slot === held.slot));
    const others = runState.order.filter(({ plan }) => stageRequestOf(plan.block) === undefined);
    return {
      format: 1,
      system: runState.created.system,
      refreshed_at: iso(clock.now()),
      snapshot: context.snapshot().id,
      seconds: Math.max(0, measureSeconds(runState, others) - (SECONDS_OF_COPIES.get(this.#run) ?? 0)),
      points: Object.fromEntries(whole.map(({ held, point }) => [held.slot, point])),
      steps: Object.fromEntries(whole.map(({ request, held }) => [request.prefix, held])),
      not_held: [...new Set(lacking.map(({ request }) => request.name))],
    };
  }

  /** A failover compares with production by what this run has measured in the backups. */
  #listRecords(state: StandbyState) {
    const files = new Map<string, Buffer>([['state.json', Buffer.from(`${JSON.stringify(state)}\n`)]]);
    for (const { plan } of listRestores(this.#run.runState)) {
      const measured = readMeasurement(this.#run, plan.path);
      if (measured !== null) files.set(`${stageRequestOf(plan.block)?.prefix}.measured`, measured);
    }
    return Array.from(files, ([name, bytes]) => ({ name, size: bytes.length, content: [bytes] }));
  }
}

const listRestores = ({ order, restoredCopies }: RunState): StepState[] =>
  order.filter(({ plan }) => plan.scope === '' && restoredCopies.has(plan.path));

function serverOfStep(context: RebuildContext, { plan }: StepState) {
  const isHeld = HELD_SERVERS.has(stageRequestOf(plan.block)?.into);
  return isHeld ? serverOfTarget(context, plan.block.at?.name ?? '') : undefined;
}

/** Returns why the rehearsal has not passed, or null. A missed objective is no reason to keep older data. */
function findFlaw(run: RunState): string | null {
  const coverage = measureCoverage(run);
  const { failed_step: failed, not_restored: unrestored, comparison, health } = coverage;
  const loss = [...run.restoredCopies.values()].find(({ lacks }) => lacks !== undefined)?.lacks;
  if (failed !== null) return `“${failed}” did not pass.`;
  if (unrestored !== undefined) return 'Not all data was restored.';
  if (comparison === undefined) return 'The rebuild was not compared with production.';
  if (hasFailedComparison(coverage)) return 'The rebuild differs from production.';
  if (judgeChecks(health) === 'failed') return 'A health check has failed.';
  if (judgeChecks(health) === 'unknown') return 'A health check could not be verified.';
  return loss ?? null;
}

/** A replayed WAL archive has become the data of one time. */
function asHeld({ has_wal_archive: hasWal, ...point }: VerifiedPoint['point'], facts: HeldStep['facts']) {
  const at = facts['newest_at'] ?? point.made_at;
  return hasWal ? { ...point, name: `${point.name}-standby`, made_at: at, newest_at: at } : point;
}

function isOlder(state: StandbyState, earlier: StandbyState): boolean {
  return Object.entries(state.points).some(
    ([slot, { made_at }]) => Date.parse(made_at) < Date.parse(earlier.points[slot]?.made_at ?? made_at),
  );
}

function measureSeconds(run: RunState, steps: readonly StepState[]): number {
  const stepMs = measureSteps(run);
  return Math.round(sum(steps.map(({ plan }) => stepMs[plan.path] ?? 0)) / 1000);
}
