/** A namespace and the host of its database use the same backup, so whichever is added second finds it. */
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { isDatabaseId } from '../../../contract/databases.ts';
import { restoredTargetOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { ServerLinks } from './row-links.ts';

/**
 * Returns the files of the other systems, each with only its backups of the shared databases.
 * @param adding The ids of the systems that are being added.
 */
export function listLinkedBackups(folder: DataFolder, links: ServerLinks, adding: readonly string[]): OwnSystemFile[] {
  const shared = [...links].flatMap(([client, { outside_databases: used = [] }]) =>
    used.flatMap(({ name, provider }) => {
      if (provider === undefined || adding.includes(client) === adding.includes(provider)) return [];
      return { name, other: adding.includes(client) ? provider : client };
    }),
  );
  if (shared.length === 0) return [];
  return listOwnSystemFiles(folder.library).flatMap((file) => {
    const { definition } = file;
    const databases = shared.filter(({ other }) => other === definition.system).map(({ name }) => name);
    const names = listBackupsOf(file, databases);
    const backups = Object.entries(definition.backups ?? {}).filter(([name]) => names.includes(name));
    return backups.length === 0 ? [] : { ...file, definition: { ...definition, backups: Object.fromEntries(backups) } };
  });
}

function listBackupsOf({ definition, runbooks }: OwnSystemFile, databases: readonly string[]): string[] {
  const steps = runbooks.flatMap((runbook) => runbook.steps);
  return steps.flatMap(({ written }) => {
    if (written?.kind !== 'restore' || databases.length === 0) return [];
    const target = restoredTargetOf(definition, written.on);
    if (target === null || !isDatabaseId(target.kind)) return [];
    return databases.includes(target.name) || written.all_databases === true ? written.backup : [];
  });
}
