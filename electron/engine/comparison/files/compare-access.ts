/** Compares the owners, modes, attributes and mounts of a rebuilt system's files with production's. */
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { formatBytes } from '../../../contract/wording.ts';
import type { Occasion } from '../occasion.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import { compareAttributes, type Storage } from './compare-attributes.ts';
import { describeAmount, listSome, nameOfItem } from './labels.ts';
import type { Account, MeasuredMount, MeasuredTree, TreeEntry } from './measured.ts';
import { isLossy, isRuntimeFile } from './paths.ts';
import { TreeIndex } from './tree-index.ts';

type Pair = readonly [production: TreeEntry, rebuilt: TreeEntry];

const NOBODY = 65_534;

const ownerOf = ({ uid, gid }: Pick<TreeEntry, 'uid' | 'gid'>): string => `${uid}:${gid}`;
const modeOf = ({ mode }: Pick<TreeEntry, 'mode'>): string => mode.toString(8).padStart(3, '0');
const distinct = (values: readonly string[]): string[] => [...new Set(values)].sort();

function storageOf({ host }: MeasuredTree, { subject, deployment }: Occasion): Storage {
  if (subject !== 'rehearsal') return 'live';
  return host?.is_in_memory === true && deployment.runtime.kind === 'server' ? 'sandbox-memory' : 'sandbox';
}

export function compareAccess(production: MeasuredTree, rebuilt: MeasuredTree, occasion: Occasion): ComparisonRow[] {
  const { item } = production;
  const index = new TreeIndex(rebuilt);
  const pairs = production.named.flatMap((entry): Pair[] => {
    const now = index.get(entry.path);
    const isComparable = entry.type !== 'link' && !isRuntimeFile(entry) && !isLossy(entry.path);
    return isComparable && now?.type === entry.type ? [[entry, now]] : [];
  });
  const account = production.host?.account;
  if (account !== undefined) return compareInClaim(item, pairs, account, rebuilt.host?.account ?? account);
  const ids = rebuilt.host?.ids ?? Infinity;
  // The copy of a lost server is measured in a sandbox too, where a larger id has become nobody.
  const measurable = production.host?.ids ?? Infinity;
  const isKnown = (before: number, now: number): boolean =>
    (before < ids || now === before) && (before !== NOBODY || now < measurable);
  const ownable = pairs.filter(([before, now]) => isKnown(before.uid, now.uid) && isKnown(before.gid, now.gid));
  const rows = [
    ...compareProperty(item, 'Owners', ownable, ownerOf),
    ...compareProperty(item, 'Modes', pairs, modeOf),
    ...compareAttributes(item, pairs, storageOf(rebuilt, occasion)),
    ...compareDetached(production, rebuilt),
  ];
  const cells: Cells = {
    part: 'files',
    item: `Permissions in ${nameOfItem(item)}`,
    production: listSome(distinct(pairs.map(([before]) => ownerOf(before)))),
    found: listSome(distinct(pairs.map(([, now]) => now.new_owner ?? ownerOf(now)))),
  };
  if (ownable.length < pairs.length)
    rows.push(
      notCompared(
        cells,
        `A sandbox only has ${Math.min(ids, measurable)} user and group ids, and lacks some of these.`,
      ),
    );
  if (rows.length > 0 || pairs.length === 0) return rows;
  const hasNewIds = pairs.some(([, now]) => now.new_owner !== undefined);
  return [hasNewIds ? expected(cells, 'the same accounts have other ids here') : matching(cells)];
}

/** Most programs create their pipes when they start, often with a process id in the name. */
export function comparePipes({ item, pipes = [] }: MeasuredTree, rebuilt: MeasuredTree): ComparisonRow[] {
  const withoutNumbers = (path: string): string => path.replace(/\d+/gu, '0');
  const present = new Set(rebuilt.pipes?.map(withoutNumbers));
  const missing = distinct(pipes.filter((path) => !present.has(withoutNumbers(path))));
  if (missing.length === 0 || rebuilt.incomplete !== undefined) return [];
  const cells: Cells = {
    part: 'files',
    item: `Named pipes in ${nameOfItem(item)}`,
    production: listSome(missing),
    found: 'Missing: a restore does not create named pipes. If the application needs them, use mkfifo',
  };
  return [different(cells, { identity: [item, 'pipes', ...distinct(missing.map(withoutNumbers))], effect: 'at-risk' })];
}

/** An owner can always change the mode. */
function canWrite({ uid, groups }: Account, entry: TreeEntry): boolean {
  return uid === 0 || uid === entry.uid || (entry.mode & (groups.includes(entry.gid) ? 0o020 : 0o002)) !== 0;
}

/** The storage class and `fsGroup` set owners and modes, so only their effect is compared. */
function compareInClaim(item: string, pairs: readonly Pair[], before: Account, now: Account): ComparisonRow[] {
  const lost = pairs.filter(([production, rebuilt]) => {
    if (before.uid !== 0) return canWrite(before, production) && !canWrite(now, rebuilt);
    // A container that starts as root usually switches to the owner of its files.
    return !canWrite({ uid: production.uid, groups: [production.gid, ...now.groups.filter(Boolean)] }, rebuilt);
  });
  const cells: Cells = {
    part: 'files',
    item: `Permissions in ${nameOfItem(item)}`,
    production: 'Writable',
    found: 'Writable',
  };
  if (lost.length === 0) return pairs.length === 0 ? [] : [matching(cells)];
  const paths = distinct(lost.map(([{ path }]) => path)).map((path) => path || 'the folder itself');
  const owners = distinct(lost.map(([, rebuilt]) => ownerOf(rebuilt)));
  const found = `Not writable: ${listSome(paths)} (owner ${listSome(owners)})`;
  return [different({ ...cells, found }, { identity: [item, 'write', ...owners], effect: 'at-risk' })];
}

function compareProperty(
  item: string,
  property: string,
  pairs: readonly Pair[],
  describe: (entry: TreeEntry) => string,
): ComparisonRow[] {
  const changed = pairs.filter(([before, now]) => describe(before) !== describe(now));
  if (changed.length === 0) return [];
  const wanted = distinct(changed.map(([before]) => describe(before)));
  const actual = distinct(changed.map(([, now]) => describe(now)));
  const paths = distinct(changed.map(([{ path }]) => path)).map((path) => path || 'the folder itself');
  const cells: Cells = {
    part: 'files',
    item: `${property} in ${nameOfItem(item)}`,
    production: listSome(wanted),
    found: `${listSome(actual)} (${listSome(paths)})`,
  };
  return [different(cells, { identity: [item, property, wanted.join(), actual.join()], effect: 'at-risk' })];
}

function compareDetached(production: MeasuredTree, rebuilt: MeasuredTree): ComparisonRow[] {
  const known = production.host?.detached ?? [];
  return (rebuilt.host?.detached ?? []).flatMap(({ service, target }) => {
    if (known.some((mount) => mount.service === service && mount.target === target)) return [];
    const cells: Cells = {
      part: 'files',
      item: `Folder ${target} of ${service}`,
      production: `${nameOfItem(production.item)} (${describeAmount(production)})`,
      found: 'Missing: the service does not mount the restored data',
    };
    return different(cells, { identity: [production.item, 'detached', service, target], effect: 'not-ready' });
  });
}

/** The size may differ, because a rebuild replaces addresses in config files. */
export function compareMount({ item, service, target, file }: MeasuredMount, rebuilt: MeasuredMount): ComparisonRow[] {
  if (file === null) return [];
  const describe = (own: typeof file): string => `${formatBytes(own.size)}, ${ownerOf(own)}, mode ${modeOf(own)}`;
  const cells: Cells = {
    part: 'files',
    item: `File ${target} of ${service}`,
    production: describe(file),
    found: rebuilt.file === null ? 'Missing: no file is mounted' : describe(rebuilt.file),
  };
  const identity = [item, service, target];
  if (rebuilt.file === null || (rebuilt.file.size === 0 && file.size > 0))
    return [different(cells, { identity, effect: 'not-ready' })];
  if (ownerOf(file) === ownerOf(rebuilt.file) && file.mode === rebuilt.file.mode) return [matching(cells)];
  return [
    different(cells, { identity: [...identity, ownerOf(rebuilt.file), modeOf(rebuilt.file)], effect: 'at-risk' }),
  ];
}
