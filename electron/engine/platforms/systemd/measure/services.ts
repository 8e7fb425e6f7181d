/** Lists the units of a system with their state. */
import type { Deployment, Workload } from '../../../../contract/snapshot.ts';
import { type Instance, type Instances, OUT_OF_SCOPE } from '../../../snapshots/sources/measure/services/instance.ts';
import { type ProcessUser, readProcesses } from '../../../snapshots/sources/measure/services/processes.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { parseListen, portsAmong } from '../read/sockets.ts';
import { kindOfUnit, Properties, isDynamicId } from '../read/units.ts';

export async function listUnitInstances(host: ProductionHost, deployment: Deployment): Promise<Instances> {
  const units = await Promise.all(
    deployment.workloads.map(async (workload) => ({ workload, answer: await host.ask('unit_state', [workload.name]) })),
  );
  if (units.some(({ answer }) => answer.isRefused)) return { unmeasured: OUT_OF_SCOPE };
  if (units.some(({ answer }) => answer.status !== 0)) return { unmeasured: 'systemd did not report its units.' };
  const instances = units.flatMap(({ workload, answer }) => {
    const unit = new Properties(answer.stdout.toString());
    return unit.text('LoadState') === 'not-found' ? [] : [toInstance(host, deployment, workload, unit)];
  });
  return Promise.all(instances);
}

const countOf = (unit: Properties, name: string): number => Number(/^\d{1,9}$/u.exec(unit.text(name))?.[0] ?? 0);

function stateOf(unit: Properties): Instance['status']['state'] {
  const state = unit.text('ActiveState');
  if (unit.text('SubState').startsWith('auto-restart') || state === 'deactivating') return 'restarting';
  if (state === 'active' || state === 'reloading') return 'running';
  if (state === 'activating') return 'starting';
  return state === 'failed' || countOf(unit, 'ExecMainCode') !== 0 ? 'exited' : 'stopped';
}

/** A unit can fail without an exit status, for example in `ExecStartPre`. */
function exitStatusOf(unit: Properties): number | null {
  return unit.text('Result') === 'success' ? 0 : countOf(unit, 'ExecMainStatus') || null;
}

/** An account can get another id on the new host. */
async function withAccountName(host: ProductionHost, user: ProcessUser): Promise<ProcessUser> {
  if (isDynamicId(Number(user.uid))) return { ...user, name: 'dynamic' };
  const { stdout } = await host.ask('accounts', [user.uid]);
  return { ...user, name: /^[^:\n]{1,256}/u.exec(stdout.toString())?.[0] ?? user.name };
}

async function toInstance(
  host: ProductionHost,
  { data }: Deployment,
  { name, image }: Workload,
  unit: Properties,
): Promise<Instance> {
  const state = stateOf(unit);
  const pid = countOf(unit, 'MainPID');
  const isService = kindOfUnit(name) === 'service';
  const processes = isService && state === 'running' ? await readProcesses(host, name, pid) : null;
  const owned = processes?.ownsSockets === true ? processes : null;
  const activating = state === 'running' ? portsAmong(unit.all('Listen').flatMap(parseListen)) : [];
  const hasProcess = pid !== 0 || (processes?.uptime ?? null) !== null;
  const folders = data.filter(({ kind, workloads }) => kind === 'folder' && workloads.includes(name));
  return {
    id: name,
    pid,
    status: {
      name,
      state,
      exit_status: state === 'exited' || state === 'restarting' ? exitStatusOf(unit) : null,
      is_one_shot: unit.text('Type') === 'oneshot',
      health: null,
      restarts: countOf(unit, 'NRestarts'),
      // A main process that has just ended must not count as a unit that needs none.
      uptime_seconds: hasProcess ? (processes?.uptime ?? 0) : null,
      image: image?.name ?? '',
    },
    users: await Promise.all((processes?.users ?? []).map((user) => withAccountName(host, user))),
    mounts: folders.map(({ name: path }) => ({ kind: 'bind', source: path, target: path, path, is_read_only: false })),
    listeners: hasProcess ? (owned?.listeners ?? null) : activating,
    peers: owned?.peers ?? [],
    addresses: null,
    published: [],
    hostNames: [],
    diagnosis: '',
  };
}
