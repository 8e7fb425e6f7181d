/** Lists what the recovery of a whole server needs apart from this laptop. No side effects. */
import { describeMount } from '../../../../contract/host-jobs.ts';
import { isStore, needsOf } from '../../../../contract/links.ts';
import type { Snapshot, WholeServer } from '../../../../contract/snapshot.ts';
import type { RecoveryNeed } from '../../../../contract/storage-view.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { exclusionOf, listNames, nameStore } from '../../../snapshots/links/describe-need.ts';
import { listRequirements } from '../requirements.ts';
import type { JudgedSystem } from '../system-row.ts';
import { serverSpecOf } from '../../../rebuild/server-spec.ts';
import { describeServer } from '../../../../contract/new-server.ts';

/** The other rows already have these requirements, and a bare server has free ports. */
const COVERED = ['Processor', 'Software', 'Network storage', 'Free ports'];

function describeNewServer(snapshot: Snapshot, { disk_space: disk }: JudgedSystem): string {
  const { storage } = snapshot;
  // The container systems come back on the same server.
  const ofOthers = storage?.parts.reduce((sum, part) => sum + (part.class === 'other-system' ? part.bytes : 0), 0) ?? 0;
  const spec = serverSpecOf(snapshot, disk === undefined ? 0 : disk.target_bytes + ofOthers);
  return `${describeServer([spec])}. The rebuild needs no internet.`;
}

function listBackups({ backups = {} }: SystemFile): RecoveryNeed[] {
  const locations = new Set(Object.values(backups).map(({ at }) => at.replace(/\/[^/]*[*?].*/u, '')));
  return locations.size === 0 ? [] : [{ label: 'The backups', value: listNames([...locations]) }];
}

export function listServerNeeds(
  snapshot: Snapshot,
  server: WholeServer,
  definition: SystemFile,
  system: JudgedSystem,
): RecoveryNeed[] {
  const toNeed = (label: string, what: string, id: string): RecoveryNeed => {
    const reason = definition.snapshot?.exclude?.[id];
    if (reason === undefined) return { label, value: `The ${what}.` };
    return {
      label,
      value: `The ${what}, which is stated to survive: ${toSentence(reason)}`,
      exclusion: { id, reason },
    };
  };
  const mounts = server.network_mounts.map((mount) =>
    toNeed('Network storage', `share ${describeMount(mount)}`, `mount:${mount.path}`),
  );
  const stores = needsOf(snapshot).filter(isStore);
  const addresses = (snapshot.links?.addresses ?? []).map(({ name, settings }) => ({
    label: name,
    value: `Found in ${listNames(settings) || 'an open connection'}. It is not tested.`,
  }));
  const others = listRequirements(
    { ...snapshot, links: undefined },
    undefined,
    undefined,
    system.loadComparisons().rebuild,
  );
  return [
    { label: 'A new server', value: describeNewServer(snapshot, system) },
    ...others.filter(({ label }) => !COVERED.includes(label)),
    ...listBackups(definition),
    ...mounts,
    ...stores.map((need) => toNeed('Outside data', nameStore(need), exclusionOf(need))),
    ...addresses,
  ];
}
