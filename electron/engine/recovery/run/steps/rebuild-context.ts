/** Gives the functions of a rebuild access to a run: its snapshot, secrets, targets and records. */
import { runbookOf } from '../state/plan.ts';
import { SNAPSHOT_KEY } from '../../../../contract/snapshot.ts';
import { requireSnapshots } from '../../../runbooks/system-file/rebuild/compile-rebuild.ts';
import { defaultsOf } from '../../../runbooks/system-file/health-check-address.ts';
import { hostsOf } from '../../../runbooks/system-file/rebuild/host-params.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import { StepPlacer } from '../../../runbooks/system-file/step-placer.ts';
import { readSizes } from '../../../rebuild/read-sizes.ts';
import { findRestorePointOfRun } from './open-step-backup.ts';
import { type RunContext, type StepExecution, processMarker } from './run-context.ts';
import { discardOutput } from './run-helper.ts';
import { throwSshProblem, hostWaitOf } from './ssh-problems.ts';
import type { RunClients } from '../../../rebuild/run-clients.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { recordHealth } from './record-health.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { secretsToMask } from '../../../base/secrets/mask-forms.ts';
import type { Redactor } from '../../../base/secrets/redactor.ts';
import { type EngineWork, KubeTarget, NO_CLUSTER } from '../../../../contract/engine-work.ts';
import { actionsOf } from '../../../../contract/step.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { escapeTemplate } from '../../../base/shell/template.ts';
import type { RebuildContext, RunStandby } from '../../../rebuild/context.ts';
import { toCommandResult, type RebuildCommand, type CommandResult, Host } from '../../../rebuild/host.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { ResolvedTargets } from '../../../runbooks/system-file/resolved-targets.ts';
import type { ResolvedTarget } from '../../../runbooks/system-file/targets/target-behaviour.ts';
import { fillArgv } from './programs.ts';
import { standbyOfRun } from './standby/standby-of-run.ts';

/** How the commands and the output of a rebuild reach the run. */
export interface RebuildChannel extends Pick<RebuildContext, 'begin' | 'capture' | 'waitForOthers' | 'startRestores'> {
  print(text: string): void;
  /** The words of the command are templates, and it is wrapped for its target. */
  execute(command: RebuildCommand, mask: (text: string) => string): Promise<CommandResult>;
}

export async function createRebuildContext(
  context: RunContext,
  execution: StepExecution,
  work: Pick<EngineWork, 'on' | 'targets' | 'kube'>,
  channel: RebuildChannel,
): Promise<RebuildContext & { mask(text: string): string }> {
  const { comparisonOfRun } = await import('./run-comparison.ts');
  const { recordSecrets } = await import('./record-secrets.ts');
  const { step, signal } = execution;
  const { dataDir, nodePath, clock, journal } = context;
  const runbook = runbookOf(context.runState.plan, step.plan.scope);
  const { system, settings } = requireSnapshots(runbook.system?.definition ?? null);
  const isLive = context.runState.mode === 'live';
  if (isLive !== (work.targets === 'live')) throw new Error(`${step.plan.path} was compiled for another mode`);
  const targets = new ResolvedTargets(system, work.targets);
  const names = context.templateVariables(step.plan.scope);
  const values = { ...names.values };
  const fill = (template: string): string => fillWithVariables(targets.fill(template), { ...names, values }, 'text');
  const store = new SnapshotStore(dataDir);
  const defaults = defaultsOf(runbook.front);
  const secrets = new Set<string>();
  let redactor: Redactor | undefined;
  const mask = (text: string): string => {
    redactor ??= createRedactor(secretsToMask('production', [...secrets]));
    return context.redactor().text(redactor.text(text));
  };
  const execute = (place: ResolvedTarget, command: RebuildCommand): Promise<CommandResult> =>
    channel.execute(placeCommand(targets, place, command), mask);
  let selected: Snapshot | undefined;
  const snapshot = (): Snapshot => (selected ??= store.get(system.system, fill('{{snapshot_id}}')));
  const rebuild: Awaited<ReturnType<typeof createRebuildContext>> = {
    ...channel,
    host: new Host((command) =>
      execute(targets.place(work.on), { ...command, argv: command.argv.map(escapeTemplate) }),
    ),
    reach: (place) => new Host((command) => execute(place, command)),
    kube: KubeTarget.parse(fillNestedTemplates(work.kube ?? NO_CLUSTER, fill)),
    capture(found) {
      channel.capture(found);
      Object.assign(values, found);
    },
    targets,
    fill,
    system,
    settings,
    store,
    snapshot,
    isLive,
    signal,
    values,
    defaults,
    clock,
    runDir: context.runDir,
    env: context.toolEnvironment(step.plan.scope),
    hosts: isLive ? hostsOf(system, defaults, values) : null,
    async open(wanted = snapshot()) {
      const opened = await store.open(wanted, context.secrets.get(SNAPSHOT_KEY)?.bytes() ?? '');
      const { secrets: named, database_accounts: accounts } = opened.values;
      for (const { value } of Object.values(named)) secrets.add(value);
      for (const hash of Object.values(accounts).flatMap(({ hashes }) => Object.values(hashes))) secrets.add(hash);
      redactor = undefined;
      return opened;
    },
    findRestorePoint: () => findRestorePointOfRun(context, execution, step.attempts),
    listRestorePoints: () => context.offerRestorePoints({}, signal),
    async measure() {
      const slots = isLive ? await context.offerRestorePoints({}, signal) : [];
      return readSizes(store, { runbook, slots, checks: context.checksOf(runbook.front.id) }, snapshot());
    },
    records: isLive ? context.rebuildRecords(runbook.front.id) : null,
    comparing: comparisonOfRun(context, step, values),
    standby: await createStandby(context, execution),
    clients: clientsOfRun(context, execution),
    serving: { dataDir, nodePath, clock, journal, incident: context.runState.created.incident?.id ?? null },
    mask,
    recordSecrets: (restoredKeys) => recordSecrets(context, rebuild, restoredKeys),
    print: (line) => channel.print(`${mask(line)}\n`),
  };
  return rebuild;
}

async function createStandby(context: RunContext, { step }: StepExecution): Promise<RunStandby | undefined> {
  const standby = standbyOfRun(context, step);
  if (standby === undefined) return undefined;
  const { Refresh } = await import('./standby/refresh.ts');
  const { Failover } = await import('./standby/failover.ts');
  return standby.isRefresh ? new Refresh(context, standby.folder) : new Failover(context, standby);
}

function placeCommand(targets: ResolvedTargets, place: ResolvedTarget, command: RebuildCommand): RebuildCommand {
  const placer = new StepPlacer(targets, place.name, true);
  const argv = placer.at(place, command.argv, { env: command.env ?? {}, readsInput: command.input !== undefined });
  const env = Object.entries(placer.env).map(
    ([name, value]) => [name, typeof value === 'string' ? targets.fill(value) : value] as const,
  );
  return { ...command, argv: argv.map((word) => targets.fill(word)), env: Object.fromEntries(env) };
}

/** Connects the client checks to a run: its secrets, its sandbox, the other systems of its incident and its journal. */
function clientsOfRun(context: RunContext, { step, signal }: StepExecution): RunClients {
  const { path, scope } = step.plan;
  return {
    sandbox: context.sandboxClient(),
    listCompany: () => context.company?.list() ?? [],
    share: (key, work) => context.company?.share(key, work) ?? work(),
    readSecret: async (name) => (await fetchFromSources(context, step, name))?.bytes() ?? null,
    run: (request) =>
      context.runTool({
        ...request,
        cwd: context.runDir,
        env: context.toolEnvironment(scope),
        // Stopping a tool kills every process with the same marker.
        marker: `${processMarker(context.id, path, step.attempts + 1)}.${crypto.randomUUID()}`,
        okExitCodes: [0],
        redactor: context.redactor(),
        output: discardOutput(),
        signal,
      }),
    record: (report) => recordHealth(context, path, report),
  };
}

/** Returns a context for what the engine does beside the actions of a step. Its commands are not journaled. */
export function observeRebuild(
  context: RunContext,
  execution: StepExecution,
  print: (text: string) => void = () => {},
): ReturnType<typeof createRebuildContext> {
  const { step, signal } = execution;
  const { scope, path } = step.plan;
  const work = context.runState.order
    .filter(({ plan }) => plan.scope === scope)
    .flatMap(({ plan }) => actionsOf(plan.block))
    .find((action) => action.work?.call.do === 'check-target')?.work;
  if (work === undefined) throw new Error(`${path} is not part of a rebuild`);
  const execute: RebuildChannel['execute'] = async ({ argv, input }, mask) => {
    const outcome = await context.runTool({
      stages: [fillArgv(argv, context.templateVariables(scope), {})],
      ...(input !== undefined && { stdin: input }),
      cwd: context.runDir,
      env: context.toolEnvironment(scope),
      marker: `${context.id}/${path}`,
      hostWait: hostWaitOf(context, path),
      okExitCodes: [0],
      redactor: context.redactor(),
      output: discardOutput(),
      signal,
    });
    throwSshProblem(outcome);
    return toCommandResult(outcome, mask);
  };
  const nothing = async (): Promise<void> => {};
  const channel = { print, execute, begin: nothing, waitForOthers: nothing, capture() {}, startRestores() {} };
  return createRebuildContext(context, execution, work, channel);
}
