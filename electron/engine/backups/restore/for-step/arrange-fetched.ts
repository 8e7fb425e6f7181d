/** Applies a step's selection and owner rules to the files that the target has fetched. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { BackupContext } from '../../core/context.ts';
import type { FileOwner } from '../../core/restored-files.ts';
import { pathPattern } from '../../names/selection.ts';
import { savedPathsOf } from '../../open/origin-of.ts';
import { parentOf } from '../../streamed/entry-tree.ts';
import type { FetchedBackup } from '../../target-fetch/fetch-task.ts';
import type { FetchedEntry } from '../../target-fetch/fetched-tree.ts';
import { CannotFetch, type WorkFolder } from '../../target-fetch/work-folder.ts';
import { FileListing } from '../../transfer/file-listing.ts';
import type { FilePlan } from '../../transfer/staging-folder.ts';
import type { DeliveredFiles } from '../file-delivery.ts';
import { parseIdMap } from '../id-map.ts';
import { planContent } from './plan-content.ts';
import type { TargetShell } from './target-shell.ts';

const OWN_LINKS = '[ "$(id -u)" != 0 ] || chown -h "$@"';
const NO_CAPABILITIES = 'Warning: file capabilities are not restored. If you trust the files, use setcap.';

interface Arrangement {
  request: StageRequest;
  only: string | null;
  work: WorkFolder;
  shell: TargetShell;
}

const idsOf = ({ uid, gid }: FileOwner): string => `${uid}:${gid}`;

export async function arrangeFetched(
  { entries, attributes, facts, hasCapabilities }: FetchedBackup,
  arrangement: Arrangement,
  { productionOwners, namespaces = [], rootGuard }: BackupContext,
): Promise<DeliveredFiles> {
  const { request, only, shell } = arrangement;
  if (attributes.hasAcls && (namespaces.length > 0 || changesIds(request)))
    throw new CannotFetch('the ids in the ACLs must be translated');
  const listing = toListing(entries);
  if (rootGuard?.findProblem(listing.paths.keys()) != null) throw new CannotFetch('the backup also has other data');
  const pattern = only === null ? null : pathPattern(only);
  const isWanted = (path: string): boolean => pattern?.test(path) ?? true;
  const paths = listing.matches(isWanted);
  if (paths.length === 0) throw new CannotFetch(`${only ?? 'the data'} may be in a nested archive`);
  const production = request.owner === '' ? productionOwners?.() : null;
  const rules = { request, isWanted, savedPaths: savedPathsOf(facts), production, namespaces };
  const { top, plan, input } = planContent(listing, rules);
  await correctOwners(entries, plan, arrangement);
  const unselected = entries.filter(({ path }) => !plan.has(path) && plan.has(parentOf(path)));
  if (unselected.length > 0) await shell.remove(unselected.map(({ path }) => path));
  return {
    paths,
    async finish() {
      await shell.promote(top, []);
      return {
        facts: { ...input.facts, attributes: String(attributes.hasAcls || attributes.hasUsers) },
        notes: hasCapabilities ? [...input.notes, NO_CAPABILITIES] : input.notes,
      };
    },
  };
}

function changesIds({ new_ids: ids }: StageRequest): boolean {
  return [...parseIdMap(ids?.users ?? ''), ...parseIdMap(ids?.groups ?? '')].some(([from, to]) => from !== to);
}

function toListing(entries: readonly FetchedEntry[]): FileListing {
  const listing = new FileListing();
  for (const [place, entry] of entries.entries())
    if (entry.isRecorded) listing.add({ ...entry, name: entry.path, stored: entry.size }, place);
  return listing;
}

async function correctOwners(
  entries: readonly FetchedEntry[],
  plan: FilePlan,
  { shell, work }: Arrangement,
): Promise<void> {
  const changed = new Map<string, FileOwner>();
  const links: { path: string; ids: string }[] = [];
  for (const { type, path, owner } of entries) {
    // Only root could remove an unselected folder that is read-only.
    const removable = type === 'folder' ? { ...owner, mode: owner.mode | 0o700 } : owner;
    const wanted = plan.get(path)?.owner ?? removable;
    const ids = idsOf(wanted);
    if (ids === idsOf(owner) && wanted.mode === owner.mode) continue;
    if (type === 'symlink') links.push({ path: `./${path}`, ids });
    else changed.set(path, wanted);
  }
  if (changed.size > 0) await shell.setOwners(changed);
  for (const [ids, group] of Map.groupBy(links, (link) => link.ids)) {
    const paths = group.map(({ path }) => path);
    await work.xargs('Set the owners of the symlinks', ['sh', '-c', OWN_LINKS, 'sh', ids], paths);
  }
}
