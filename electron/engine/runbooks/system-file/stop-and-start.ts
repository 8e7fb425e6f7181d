/** Compiles `stop` and `start` steps for Kubernetes workloads, Compose services and systemd units. */
import type { StepAction, StepOf } from '../../../contract/step.ts';
import type { TargetOf } from '../../../contract/system.ts';
import type { WrittenStepOf } from '../../../contract/written-step.ts';
import { kindOf } from './targets/behaviour-of.ts';
import { asShellLine } from './targets/command-wrappers.ts';
import { composeProject, runningContainers, switchCommand } from './targets/compose.ts';
import { TargetError } from './targets/target-behaviour.ts';
import { PAUSED_SIZE, pauseGuards, REPLICAS_ANNOTATION, unlessUnitPaused } from './rebuild/paused-services.ts';
import { NoSandbox, THIS_LAPTOP } from './resolved-targets.ts';
import type { StepPlacer } from './step-placer.ts';

type StopOrStartStep = WrittenStepOf<'stop' | 'start'>;
type CompiledActions = { actions: StepAction[] } & Pick<StepOf<'run'>, 'undo'>;

interface ServiceRequest {
  step: StopOrStartStep;
  names: string[];
  /** Wraps a command for the step's target. */
  there(...argv: string[]): string[];
  patience: { every: string; within: string };
  /** The system has snapshots, so its host may be a rebuilt one with paused jobs. */
  mayBeRebuilt: boolean;
}

/** Marks a CronJob that a `stop` step has suspended. One that was suspended before stays so. */
const STOPPED_ANNOTATION = 'blackstart-stopped';

export function compileStopOrStart(step: StopOrStartStep, placer: StepPlacer): CompiledActions {
  const place = placer.place();
  // Services on this laptop are live services.
  if (place.name === THIS_LAPTOP && placer.resolver.isRehearsal) throw new NoSandbox(place.name);
  const request: ServiceRequest = {
    step,
    names: [step.what].flat(),
    there: (...argv) => placer.at(place, argv),
    patience: { every: '2s', within: step.timeout ?? '10m' },
    mayBeRebuilt: placer.resolver.system?.snapshot !== undefined,
  };
  const { definition } = place;
  const kind = kindOf(definition);
  if (kind !== 'kubernetes' && step.kind === 'start' && step.size !== undefined)
    throw new TargetError('The size field only applies to Kubernetes workloads.', 'Remove size.', ['size']);
  if (kind === 'kubernetes') return switchWorkloads(request);
  if (typeof definition === 'object' && 'compose' in definition) return switchServices(request, definition);
  if (kind === 'ssh' || kind === 'laptop') return switchUnits(request);
  throw new TargetError(
    `Target ${place.name} does not support stop or start steps.`,
    'Specify a cluster, a Compose project or a host with systemd.',
  );
}

function switchWorkloads(request: ServiceRequest): CompiledActions {
  const { step, names } = request;
  const isCronJob = (name: string): boolean => name.startsWith('cronjob/');
  const ofCronJobs = names.filter(isCronJob).flatMap((name, index) => switchCronJob(request, name, index));
  const scaled = { ...request, names: names.filter((name) => !isCronJob(name)) };
  if (step.kind === 'start') return { actions: [...startWorkloads(scaled, step.size).actions, ...ofCronJobs] };
  const stopped = stopWorkloads(scaled);
  return ofCronJobs.length === 0 ? stopped : { actions: [...ofCronJobs, ...stopped.actions] };
}

function switchCronJob({ step, there }: ServiceRequest, name: string, index: number): StepAction[] {
  const isStop = step.kind === 'stop';
  const state = `${step.id.replaceAll('-', '_').slice(0, 50)}_state_${index + 1}`;
  const field = isStop ? '.spec.suspend' : `.metadata.annotations.${STOPPED_ANNOTATION}`;
  const patch = {
    metadata: { annotations: { [STOPPED_ANNOTATION]: isStop ? 'true' : null } },
    spec: { suspend: isStop },
  };
  return [
    {
      title: `Read the state of ${name}`,
      run: there('kubectl', 'get', name, `--output=jsonpath=state:{${field}}`),
      capture: { [state]: { regex: String.raw`^state:\w*$`, type: 'string' } },
    },
    {
      title: isStop ? `Suspend ${name} (if it is active)` : `Resume ${name} (if it was active)`,
      only_if: { name: state, is: `state:${!isStop}` },
      run: there('kubectl', 'patch', name, `--patch=${JSON.stringify(patch)}`),
    },
  ];
}

/**
 * Reads the current replica count, falling back to the saved count for a stopped workload, and then to 1. A workload
 * that a rebuild has paused stays at 0.
 */
function readSize(
  { step, there, mayBeRebuilt }: ServiceRequest,
  name: string,
  index: number,
): { action: StepAction; size: string } {
  const size = `${step.id.replaceAll('-', '_').slice(0, 50)}_size${index === 0 ? '' : `_${index + 1}`}`;
  const ifPaused = mayBeRebuilt ? ` {.metadata.annotations.${PAUSED_SIZE.annotation}}` : '';
  const run = there(
    'kubectl',
    'get',
    name,
    `--output=jsonpath={.spec.replicas} {.metadata.annotations.${REPLICAS_ANNOTATION}}${ifPaused} 1`,
  );
  const regex = mayBeRebuilt ? String.raw`\b([1-9]\d*|${PAUSED_SIZE.value})` : String.raw`\b([1-9]\d*)`;
  const capture = { [size]: { regex, type: 'int' } } as const;
  return { action: { title: `Read the replica count of ${name}`, run, capture }, size: `{{${size}}}` };
}

function stopWorkloads(request: ServiceRequest): CompiledActions {
  const { names, there, patience } = request;
  const read = names.map((name, index) => ({ name, ...readSize(request, name, index) }));
  const noted = read.flatMap(({ name, action, size }) => [
    action,
    {
      title: `Save the replica count of ${name}`,
      run: there('kubectl', 'annotate', '--overwrite', name, `${REPLICAS_ANNOTATION}=${size}`),
    },
  ]);
  const stopped = names.map((name) => ({
    title: `Stop ${name}`,
    run: there('kubectl', 'scale', name, '--replicas=0'),
    wait_until: {
      run: there('kubectl', 'get', name, '--output=jsonpath={.spec.replicas}:{.status.replicas}'),
      expect: { title: 'No pods remain', stdout: { matches: '^0:0?$' } },
      ...patience,
    },
  }));
  const [only, ...others] = read;
  const isOne = only !== undefined && others.length === 0;
  return {
    actions: [...noted, ...stopped],
    ...(isOne ? { undo: { run: there('kubectl', 'scale', only.name, `--replicas=${only.size}`) } } : {}),
  };
}

function startWorkloads(request: ServiceRequest, wanted: string | number | undefined): CompiledActions {
  const { names, there, patience } = request;
  const actions = names.flatMap((name, index) => {
    const read = wanted === undefined ? readSize(request, name, index) : null;
    const start: StepAction = {
      title: `Start ${name}`,
      run: there('kubectl', 'scale', name, `--replicas=${read?.size ?? String(wanted)}`),
      wait_until: {
        run: there('kubectl', 'rollout', 'status', name, '--watch=false'),
        expect: {
          title: 'All pods are ready',
          stdout: { matches: 'successfully rolled out|update complete|roll out complete' },
        },
        ...patience,
      },
    };
    return read === null ? [start] : [read.action, start];
  });
  return { actions };
}

function switchServices(
  { step, names, there, patience, mayBeRebuilt }: ServiceRequest,
  project: TargetOf<'compose'>,
): CompiledActions {
  const guards =
    mayBeRebuilt && project.project !== undefined ? pauseGuards(project.engine ?? 'docker', project.project) : null;
  const guarded = (what: 'stop' | 'start' | 'running', name: string, argv: string[]): string[] =>
    guards?.[what](name, composeProject(project).enter({ argv, env: {} }).argv) ?? argv;
  const up = (...services: string[]): string[] => switchCommand(project, 'start', services);
  const start = (name: string): string[] => guarded('start', name, up(name));
  const startAll =
    guards === null ? up(...names) : ['sh', '-c', names.map((name) => asShellLine(start(name))).join(' && ')];
  const actions = names.map((name) => {
    const running = runningContainers(project, name);
    return step.kind === 'stop'
      ? {
          title: `Stop ${name}`,
          run: there(...guarded('stop', name, switchCommand(project, 'stop', [name]))),
          wait_until: {
            run: there(...running),
            expect: { title: 'The service is stopped', stdout: { not_matches: '\\S' } },
            ...patience,
          },
        }
      : {
          title: `Start ${name}`,
          run: there(...start(name)),
          wait_until: {
            run: there(...guarded('running', name, running)),
            expect: {
              title: `The service is running${guards === null ? '' : ' or paused'}`,
              stdout: { matches: '\\S' },
            },
            ...patience,
          },
        };
  });
  return { actions, ...(step.kind === 'stop' ? { undo: { run: there(...startAll) } } : {}) };
}

/** The exit status of systemctl for a unit that does not exist, which counts as stopped. */
const UNIT_NOT_LOADED = 5;

/** Does not block on systemd, because a unit can wait for other units, as an etcd member does. */
function switchUnits({ step, names, there, patience, mayBeRebuilt }: ServiceRequest): CompiledActions {
  const isStop = step.kind === 'stop';
  const showState = (name: string): string[] => {
    const argv = ['systemctl', 'show', '--property=ActiveState', '--value', name];
    return mayBeRebuilt && !isStop ? unlessUnitPaused(name, argv) : argv;
  };
  const started = mayBeRebuilt
    ? { title: 'The unit is active or paused', stdout: { matches: '^(?:active|paused)$' } }
    : { title: 'The unit is active', stdout: { equals: 'active' } };
  const actions = names.map((name) => ({
    title: `${isStop ? 'Stop' : 'Start'} ${name}`,
    run: there('systemctl', step.kind, '--no-block', name),
    ...(isStop ? { ok_exit_codes: [0, UNIT_NOT_LOADED] } : {}),
    wait_until: {
      run: there(...showState(name)),
      expect: isStop ? { title: 'The unit is stopped', stdout: { matches: '^(?:inactive|failed)$' } } : started,
      ...patience,
    },
  }));
  return { actions, ...(isStop ? { undo: { run: there('systemctl', 'start', ...names) } } : {}) };
}
