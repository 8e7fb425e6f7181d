/** What a new server must have or reach, because a rebuild does not create it: mounts, devices and outside stores. */
import { describeMount } from '../../contract/host-jobs.ts';
import { devicesOf, GPU } from '../../contract/devices.ts';
import { isStore, needsOf } from '../../contract/links.ts';
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import { shellCommand } from '../../contract/quoting.ts';
import type { RebuildFinding } from '../../contract/rebuild.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import type { SnapshotSettings } from '../../contract/system.ts';
import { capitalize } from '../../contract/wording.ts';
import { different, matching, notCompared } from '../comparison/rows.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { exclusionOf, nameStore } from '../snapshots/links/describe-need.ts';
import { isProvidedBy } from '../snapshots/links/provides.ts';
import { isInside } from '../snapshots/sources/host-files.ts';
import { parseAddressMap } from './addresses.ts';
import { passed, warning } from './findings.ts';
import { HostFacts, inspectionScript } from './host-facts.ts';
import type { RebuildContext } from './context.ts';

interface Provision {
  item: string;
  /** A function of host-facts.sh with its arguments, or null if it cannot be tested. */
  test: string[] | null;
  problem: string;
  fix: string;
  /** The rebuild restores everything on it, so the system also works without it. */
  isRestored?: boolean;
}

function listMounts({ links, data, workloads, files }: Snapshot, { exclude = {} }: SnapshotSettings): Provision[] {
  const folders = data.filter(({ kind }) => kind === 'folder');
  const restored = folders.filter(({ id }) => !Object.hasOwn(exclude, id)).map(({ name }) => name);
  const bound = workloads
    .flatMap(({ mounts }) => mounts)
    .flatMap(({ kind, source }) => (kind === 'bind' ? source : []));
  const unstored = bound.filter((source) => !files.some(({ path }) => path === source));
  const lost = [...folders.map(({ name }) => name), ...unstored].filter(
    (path) => !restored.some((folder) => isInside(path, folder)),
  );
  return (links?.mounts ?? []).map((mount) => {
    const isRestored = !lost.some((path) => isInside(path, mount.path) || isInside(mount.path, path));
    return {
      item: `Mount ${describeMount(mount)}`,
      test: ['is_mounted', mount.path],
      problem: `Nothing is mounted at ${mount.path}, so the system would ${isRestored ? 'use the local disk' : 'start on an empty folder'}.`,
      fix: `Mount ${mount.source} (${mount.type}) there first.`,
      isRestored,
    };
  });
}

/** The other servers of a recovery. */
interface Neighbours {
  /** The parameter of that name. */
  addresses?: string | undefined;
  /** Their snapshots. What they provide cannot answer before they have started. */
  unstarted?: readonly Snapshot[];
}

function listStores(snapshot: Snapshot, { copies = {} }: SnapshotSettings, neighbours: Neighbours): Provision[] {
  const { addresses = '', unstarted = [] } = neighbours;
  const moved = new Map(Object.entries(parseAddressMap(addresses) ?? {}));
  return needsOf(snapshot).flatMap((need) => {
    if (!isStore(need) || !('host' in need.at)) return [];
    if (unstarted.some((provider) => isProvidedBy(need, snapshot, provider))) return [];
    const at = { ...need.at, host: moved.get(need.at.host) ?? need.at.host };
    const name = nameStore({ ...need, at });
    const named = copies[exclusionOf(need)];
    const source = named === undefined ? '' : ` from ${named.copy?.at ?? 'the backups'}`;
    return {
      item: capitalize(name),
      test: at.port === null ? null : ['reaches', at.host, String(at.port)],
      problem: `The target cannot reach the ${name}.`,
      fix: `Allow the new server to connect. If the store is lost, restore it${source} first.`,
    };
  });
}

function listDevices(snapshot: Snapshot): Provision[] {
  return devicesOf(snapshot).map((device) => ({
    item: `Device ${device}`,
    test: device === GPU ? ['has_gpu'] : ['test', '-e', device],
    problem: `The target has no ${device === GPU ? GPU : `device ${device}`}.`,
    fix: 'Attach it, and load its driver.',
  }));
}

export function listProvisions(
  snapshot: Snapshot,
  settings: SnapshotSettings,
  neighbours: Neighbours = {},
): Provision[] {
  return [...listMounts(snapshot, settings), ...listStores(snapshot, settings, neighbours), ...listDevices(snapshot)];
}

/** Returns lines for the inspection script. The tests run at once, because each may wait for a timeout. */
export function testProvisions(provisions: readonly Provision[]): string[] {
  const lines = provisions.flatMap(({ test }, index) =>
    test === null ? [] : `provision ${index} ${shellCommand(test)} &`,
  );
  return lines.length === 0 ? [] : [...lines, 'wait'];
}

function isProvided(facts: HostFacts, index: number): boolean | null {
  const answer = facts.text(`provision-${index}`);
  return answer === '' ? null : answer === 'yes';
}

/** These are warnings, because what is missing may be lost too. The run stops for them until an operator decides. */
export function judgeProvisions(provisions: readonly Provision[], facts = new HostFacts('')): RebuildFinding[] {
  return provisions.map(({ item, problem, fix, isRestored = false }, index): RebuildFinding => {
    const state = isProvided(facts, index);
    if (state === null)
      return {
        about: 'provision',
        outcome: 'unknown',
        text: `${item} was not tested.`,
        fix: 'Make sure that the target can use it.',
      };
    return state
      ? passed('provision', `${item} is available.`)
      : warning(isRestored ? 'disk' : 'provision', problem, fix);
  });
}

type Comparing = Pick<RebuildContext, 'settings' | 'values' | 'isLive' | 'host'>;

export async function compareProvisions(
  snapshot: Snapshot,
  { settings, values, isLive, host }: Comparing,
): Promise<ComparisonRow[]> {
  const provisions = listProvisions(snapshot, settings, { addresses: values['addresses'] });
  const tests = isLive && modelOf(snapshot).site === 'server' ? testProvisions(provisions) : [];
  const answer = tests.length === 0 ? null : await host.shell(inspectionScript(snapshot, tests));
  const facts = new HostFacts(answer?.stdout ?? '');
  return provisions.flatMap(({ item, isRestored = false }, index) => {
    if (isRestored) return [];
    const cells = { part: 'services', item, production: 'In use', found: 'Not tested' } as const;
    const state = isProvided(facts, index);
    if (state === null)
      return notCompared(cells, isLive ? 'Check it before the cutover.' : 'A rehearsal does not use it.');
    if (state) return matching({ ...cells, found: 'Available' });
    return different({ ...cells, found: 'Not available' }, { identity: [item], effect: 'not-ready' });
  });
}
