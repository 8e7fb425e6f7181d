/** Starts the paused tunnels and VPNs of a live rebuild: after the cutover, or at the hand-over if another system needs them. */
import { type Need, needsOf } from '../../contract/links.ts';
import type { PausedJob } from '../../contract/rebuild.ts';
import { isPausedTunnel } from '../snapshots/inventory/tunnels.ts';
import { isProvidedBy } from '../snapshots/links/provides.ts';
import type { ContextOf, TaskContext, TaskResult } from './task.ts';

const TIMEOUT_MS = 10 * 60_000;

/** A system that only receives its users through a tunnel, or shares a network with it, starts without it. */
function listUsedServices({ kind, found_by: foundBy, name, at }: Need): string[] {
  if (kind === 'proxy' || foundBy === 'network') return [];
  return 'container' in at ? [name, at.service] : [name];
}

function listTunnels({ snapshot: get, records, store }: TaskContext): Record<'needed' | 'others', string[]> {
  const snapshot = get();
  const tunnels = snapshot.workloads.filter(isPausedTunnel).map(({ name }) => name);
  if (tunnels.length === 0 || records === null) return { needed: [], others: tunnels };
  const clients = records.listOtherSystems().flatMap((system) => store.latest(system) ?? []);
  const needs = clients.flatMap((client) => needsOf(client).filter((need) => isProvidedBy(need, client, snapshot)));
  const used = needs.flatMap(listUsedServices);
  return {
    needed: tunnels.filter((name) => used.includes(name)),
    others: tunnels.filter((name) => !used.includes(name)),
  };
}

export function markTunnels(context: TaskContext, paused: readonly PausedJob[]): PausedJob[] {
  const { others } = listTunnels(context);
  return paused.map((job) => (others.includes(job.name) ? { ...job, effect: 'tunnel' } : job));
}

export async function startTunnels(
  context: ContextOf<'start-tunnels'>,
  paused: readonly PausedJob[],
): Promise<TaskResult> {
  const { args, records, run, print } = context;
  if (records === null) return {};
  const { needed, others } = listTunnels(context);
  const due = args.at === 'cutover' && records.isCutOver() ? [...needed, ...others] : needed;
  for (const { name, release } of paused.filter((job) => due.includes(job.name))) {
    const start = async (): Promise<boolean> => (await run({ bytes: Buffer.from(`${release}\n`) }, TIMEOUT_MS)).ok;
    // The command's output can quote the tunnel's token.
    if (!(await records.release(name, start)))
      return { problem: `The tunnel ${name} did not start. To see the cause, run this on the new server: ${release}` };
    print(`The tunnel ${name} was started.`);
  }
  return {};
}
