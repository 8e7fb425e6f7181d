/** Measures the data folders of systemd services. */
import type { MeasuredFiles } from '../../../comparison/files/measured.ts';
import { itemsToMeasure, measureTrees } from '../../../snapshots/sources/measure/files/measure-trees.ts';
import type { MeasureRequest } from '../../../snapshots/sources/measure/request.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isDynamicId } from '../read/units.ts';

/** Newer versions of systemd store the files of a dynamic user as nobody. */
const NOBODY = 65_534;

/** Owners are reported with the snapshot's ids, because an account can have another id on a rebuilt server. */
export async function measureFiles(host: ProductionHost, request: MeasureRequest): Promise<MeasuredFiles> {
  const items = itemsToMeasure(request).map((item) => ({ item, path: item.path, detached: [] }));
  const measured = await measureTrees(host, request, items);
  const { runtime } = request.deployment;
  if (!('units' in runtime)) return measured;
  const [userOf, groupOf] = await Promise.all([
    readIdMap(host, 'accounts', new Map(runtime.accounts.map(({ name, uid }) => [name, uid]))),
    readIdMap(host, 'groups', new Map(runtime.groups.map(({ name, gid }) => [name, gid]))),
  ]);
  for (const entry of measured.flatMap((tree) => (tree.kind === 'tree' ? tree.named : []))) {
    const { uid, gid } = entry;
    entry.uid = userOf(uid);
    entry.gid = groupOf(gid);
    if ((entry.uid !== uid || entry.gid !== gid) && !isDynamicId(uid)) entry.new_owner = `${uid}:${gid}`;
  }
  return measured;
}

async function readIdMap(
  host: ProductionHost,
  verb: 'accounts' | 'groups',
  recorded: ReadonlyMap<string, number>,
): Promise<(id: number) => number> {
  const answer = recorded.size === 0 ? null : await host.ask(verb, [...recorded.keys()]);
  const ids = new Map<number, number>();
  for (const [, name = '', id] of (answer?.stdout.toString() ?? '').matchAll(/^([^:\n]+):(\d{1,10}):/gmu)) {
    const original = recorded.get(name);
    if (original === undefined) continue;
    // A file that has kept the old id belongs to somebody else here.
    if (!ids.has(original)) ids.set(original, NOBODY);
    ids.set(Number(id), original);
  }
  return (id) => ids.get(id) ?? (isDynamicId(id) ? NOBODY : id);
}
