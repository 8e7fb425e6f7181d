/** Decides whether the host of a restore step may run restic or Borg itself, and which secrets it may receive. */
import { hash } from 'node:crypto';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { SNAPSHOT_KEY, type Snapshot } from '../../../../contract/snapshot.ts';
import { actionsOf, stageRequestOf } from '../../../../contract/step.ts';
import type { Target } from '../../../../contract/system.ts';
import type { TargetPolicy } from '../../../backups/core/repository-source.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { holdsSecret } from '../../../snapshots/store/holds-secret.ts';
import { SnapshotStore } from '../../../snapshots/store/store.ts';
import { runbookOf } from '../state/plan.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { listNeighbourRequests } from './joint-reads.ts';
import { entersLocalSandbox, reachesHost } from './reaches-host.ts';
import type { RunContext } from './run-context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { standbyOfRun } from './standby/standby-of-run.ts';

/** Returns undefined unless the step restores a folder of an SSH host, or a dump that can be loaded on one. */
export function targetPolicyOf(context: RunContext, step: StepState, request: StageRequest): TargetPolicy | undefined {
  const { runState } = context;
  const { scope, path } = step.plan;
  const { attempts } = requireStep(runState, path);
  const { front } = runbookOf(runState.plan, scope);
  const host = nameHost(context, step);
  if (host === null) return undefined;
  const isLive = runState.mode === 'live';
  const standby = standbyOfRun(context, step);
  const isRefresh = standby?.isRefresh === true;
  // A sandbox on this laptop has no network, so nothing leaves the laptop. Setting a standby is the consent for it.
  const isTrusted =
    standby !== undefined || entersLocalSandbox(request.shell ?? []) || runState.created.fetch_on_target === true;
  return {
    name: JSON.stringify([context.id, scope, request.name, host]),
    workName: hash('sha256', JSON.stringify([front.system, request.name, host])).slice(0, 12),
    run: context,
    prefix: request.prefix,
    isRunning: () => requireStep(runState, path).effect?.attempt === attempts,
    listNeighbours: () => listNeighbourRequests(context, step, (one) => nameHost(context, one)),
    isLive,
    // This reads the audit log, and only the step that starts the program needs it.
    get isAttack() {
      return isRefresh || (isLive && context.rebuildRecords(front.id)?.isAttack() === true);
    },
    standby: request.into === 'folder' ? standby : undefined,
    mayRead: isTrusted || (isLive && request.was_occupied !== undefined),
    mayReceive: async (secret) => isTrusted || (isLive && (await isInstalledThere(context, step, secret))),
  };
}

/** The snapshot shows which secrets a server had. A resumed run has not yet obtained its key. */
export function listPolicySecrets({ runState }: RunContext, { plan }: StepState): string[] {
  const { was_occupied: wasOccupied, shell = [] } = stageRequestOf(plan.block) ?? {};
  return runState.mode === 'live' && wasOccupied !== undefined && reachesHost(shell) ? [SNAPSHOT_KEY] : [];
}

/** The steps with the same name can share one run of the program. Returns null if the step's host cannot run it. */
function nameHost({ runState }: RunContext, { plan }: StepState): string | null {
  const { shell = [], into } = stageRequestOf(plan.block) ?? {};
  if (!reachesHost(shell)) return null;
  const loadsOnHost = actionsOf(plan.block).some((action) => action.run_with_feeder !== undefined);
  const places = runbookOf(runState.plan, plan.scope).system?.definition.places ?? {};
  const storage = into === 'folder' ? listStorage(plan.block.at?.name, places) : null;
  if (!loadsOnHost && storage === null) return null;
  // Rootless Podman shifts the owners in its volumes.
  const isOfPodman =
    storage?.some((place) => 'volume' in place) === true &&
    storage.some((place) => 'engine' in place && place.engine === 'podman');
  // The rest of the command leads into the folder or the volume.
  return JSON.stringify([shell.slice(0, 2), isOfPodman]);
}

/** Returns the folders, volumes and projects from a target to its host, or null if a container or a pod is among them. */
function listStorage(
  name: string | undefined,
  places: Readonly<Record<string, Target>>,
): Exclude<Target, string>[] | null {
  const place = places[name ?? ''];
  if (typeof place !== 'object' || 'ssh' in place) return [];
  const isStorage = 'folder' in place || 'volume' in place || 'compose' in place;
  const around = isStorage ? listStorage(place.on, places) : null;
  return around && [place, ...around];
}

/** The replacement of a server that had a secret gets it with its settings in any case. */
async function isInstalledThere(context: RunContext, step: StepState, secret: Uint8Array): Promise<boolean> {
  const key = context.secrets.get(SNAPSHOT_KEY)?.bytes();
  if (key === undefined) return false;
  const store = new SnapshotStore(context.dataDir);
  for (const snapshot of listInstalledSnapshots(context, step, store)) {
    const opened = await store.open(snapshot, key).catch(() => null);
    if (opened !== null && holdsSecret(opened, secret)) return true;
  }
  return false;
}

/** Returns the lost server's own access to a store. It is withheld if the operator has reverted any file. */
export async function listSshFiles(context: RunContext, step: StepState): Promise<Map<string, Uint8Array>> {
  const store = new SnapshotStore(context.dataDir);
  const [snapshot] = listInstalledSnapshots(context, step, store);
  const key = context.secrets.get(SNAPSHOT_KEY)?.bytes();
  const hasRejected = readValue(context.templateVariables(step.plan.scope).values, 'revert') !== '';
  if (snapshot === undefined || key === undefined || hasRejected) return new Map();
  const { files } = await store.open(snapshot, key);
  return new Map(
    files.flatMap(({ path, kind, content }) => {
      const name = /^\/root\/\.ssh\/(\w[\w.@-]*)$/u.exec(path)?.[1];
      return name === undefined || kind !== 'file' ? [] : [[name, content]];
    }),
  );
}

/** The backup job of a Compose project usually belongs to its server's own system. */
function listInstalledSnapshots(context: RunContext, { plan }: StepState, store: SnapshotStore): Snapshot[] {
  const { front } = runbookOf(context.runState.plan, plan.scope);
  const id = context.templateVariables(plan.scope).values['snapshot_id'];
  const own = id === undefined ? null : attempt(() => store.get(front.system, id));
  if (own === null) return [];
  const others = context.rebuildRecords(front.id)?.listOtherSystems() ?? [];
  const neighbours = others.flatMap((system) => attempt(() => store.latest(system)) ?? []);
  const host = own.host?.name;
  return [own, ...neighbours.filter((snapshot) => host !== undefined && snapshot.host?.name === host)];
}
