/** Records which systems own the databases that a namespace uses outside its cluster. */
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DatabaseOwners } from '../../runbooks/system-file/cluster/database-owners.ts';
import { withMap } from '../../runbooks/authoring/extend-text.ts';
import type { LinkedSystem, SystemLinks } from '../../snapshots/links/link-systems.ts';
import { editSystemFile } from '../editing/edit-system.ts';

/**
 * An owner that the system file names stays while that system exists, because a host name cannot always be matched.
 * @param systems The ids of all systems.
 */
export function proposeOwners(
  { owners: stated = {} }: Pick<LinkedSystem, 'owners'>,
  links: SystemLinks | undefined,
  systems: readonly string[],
): DatabaseOwners {
  const used = links?.outside_databases ?? [];
  const owners = [...Map.groupBy(used, ({ name }) => name)].flatMap(([name, namesakes]) => {
    const [only, other] = namesakes;
    // An owner is recorded by the name of its database, so two databases with one name have none.
    if (only === undefined || other !== undefined) return [];
    const kept = only.provider === undefined ? systems.find((system) => system === stated[name]) : undefined;
    const owner = only.is_restored ? only.provider : kept;
    return owner === undefined ? [] : [[name, owner] as const];
  });
  return Object.fromEntries(owners);
}

export const ownersField = (owners: DatabaseOwners): DatabaseOwners | undefined =>
  Object.keys(owners).length === 0 ? undefined : owners;

export function setOwners(files: RunbookFileEditor, owners: DatabaseOwners): void {
  editSystemFile(files, (text) => withMap(text, 'snapshot', (settings) => ({ ...settings, database_owners: owners })));
}
