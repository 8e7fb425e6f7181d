/** Offers a backup that only its application can import for the data that it brings back, and never as a folder's content. */
import { posix } from 'node:path';
import { declaredImageOf, type DataItem, type Deployment } from '../../../contract/snapshot.ts';
import type { BackupImport } from '../../../contract/system.ts';
import type { Application } from '../../applications/application.ts';
import { applicationOfImage } from '../../applications/detect.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { platformOf } from '../../platforms/registry.ts';
import { serverOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { usersOf } from '../../snapshots/inventory/disposable.ts';
import type { ApplicationExport, TestedBackup } from './backup-contents.ts';
import { locatePart, offerBackups, type OfferedBackup, titleOfBackup } from './offer-backups.ts';
import { toOnly } from './offer-parts.ts';
import type { Production } from './match-contents.ts';
import { filesWithPrefix } from '../../backups/core/file-list.ts';

/** A server may also hold the databases of other applications, which the import does not bring back. */
function findOwnDatabase(deployment: Deployment, { default_database: usualName }: Application): DataItem[] {
  const databases = deployment.data.filter((item) => {
    const server = serverOf(deployment, item);
    return server !== undefined && engineOfServer(server).sql !== undefined;
  });
  const candidates = databases.length === 1 ? databases : databases.filter(({ name }) => name === usualName);
  return candidates.length === 1 ? candidates : [];
}

/** Returns null if no command is known, or the system has no service that can run it. */
function planImport(deployment: Deployment, application: Application): BackupImport | null {
  if (application.import === undefined || platformOf(deployment).planning.importFolder === undefined) return null;
  const { mounts, database: hasDatabase, path, ready, run } = application.import;
  const running = deployment.workloads.filter(({ role, is_running }) => is_running && role !== 'job');
  const [main, ...others] = running.filter((workload) => applicationOfImage(declaredImageOf(workload)) === application);
  if (main === undefined || others.length > 0) return null;
  const volumes = deployment.data.filter((item) =>
    usersOf(deployment, item).some(({ service, target }) => service === main.name && mounts.includes(target)),
  );
  const files = deployment.data.filter(({ file }) => volumes.some(({ id }) => id === file?.holder));
  const isOnServer = hasDatabase && files.length === 0;
  const items = [...(isOnServer ? findOwnDatabase(deployment, application) : []), ...volumes, ...files];
  const servers = running.filter(({ role }) => hasDatabase && role === 'database').map(({ name }) => name);
  if (items.length === 0) return null;
  return { service: main.name, start: servers, restores: items.map(({ id }) => id), path, ready, run };
}

/** Returns true if the offer would unpack nothing but an export, or a part of one, into a folder. */
function unpacksExport({ tested, part, folder }: OfferedBackup): boolean {
  const prefixOf = (...names: string[]): string => posix.join('/', ...names, '/');
  const roots = (tested.exports ?? []).map((found) => prefixOf(found.part, found.root));
  if (roots.length === 0) return false;
  const { files = [] } = tested.folders.find((listed) => listed.part === part) ?? {};
  const listPaths = () =>
    filesWithPrefix(files, folder)
      .map(({ name }) => prefixOf(part, name))
      .filter((path) => path.startsWith(prefixOf(part, folder)));
  return listPaths().some(() => true) && listPaths().every((path) => roots.some((root) => path.startsWith(root)));
}

function offerExport(
  item: DataItem,
  deployment: Deployment,
  tested: TestedBackup,
  { application, part, root }: ApplicationExport,
): Omit<OfferedBackup, 'title'>[] {
  const { proof } = tested;
  const planned = planImport(deployment, application);
  const located = locatePart(proof.tree?.parts ?? [], part, proof.copy.made_at);
  if (located === null || planned?.restores.includes(item.id) !== true) return [];
  const only = [...located.patterns, root === '' ? '.' : toOnly(root)].join('/');
  const offer = {
    id: [proof.backup.pattern, proof.backup.source.stanza, only, item.id].join('\n'),
    backup: proof.backup.pattern,
    made_at: located.made_at,
    evidence: `is imported by ${application.name} itself, in the service ${planned.service}`,
    is_match: true,
    isAnonymous: true,
    tested,
    part,
    folder: root.replace(/\/$/u, ''),
    only,
    database: undefined,
    texts: tested.databases.flatMap(({ texts }) => texts),
    pages: [],
    import: planned,
  };
  return [offer];
}

/** Returns the offers for each item, best first, keyed by the item's id. */
export function offerWithImports(
  items: readonly DataItem[],
  production: Production,
  backups: readonly TestedBackup[],
): Map<string, OfferedBackup[]> {
  const direct = new Map(
    items.map((item) => [item.id, offerBackups(item, production, backups).filter((offer) => !unpacksExport(offer))]),
  );
  // An import needs an empty installation, so it either replaces all of the other restores or none.
  const lacksBackup = (id: string): boolean => direct.get(id)?.some(({ is_match }) => is_match) === false;
  const isNeeded = ({ import: planned }: OfferedBackup): boolean => planned?.restores.some(lacksBackup) === true;
  const offersFor = (item: DataItem): OfferedBackup[] => {
    const imports = backups
      .flatMap((tested) =>
        (tested.exports ?? []).flatMap((found) => offerExport(item, production.deployment, tested, found)),
      )
      .map((offer) => ({ ...offer, title: titleOfBackup(offer.tested, backups) }))
      .toSorted((a, b) => Date.parse(b.made_at) - Date.parse(a.made_at))
      .filter(({ id }, index, all) => all.findIndex((other) => other.id === id) === index);
    const own = direct.get(item.id) ?? [];
    if (imports.some(isNeeded)) return [...imports, ...own.map(asAlternative)];
    return [...own, ...imports.map(asAlternative)];
  };
  return new Map(items.map((item) => [item.id, offersFor(item)]));
}

const asAlternative = (offer: OfferedBackup): OfferedBackup => ({ ...offer, is_match: false });

/** Says for each export what a rebuild can do with it. */
export function describeExports(deployment: Deployment, backups: readonly TestedBackup[]): string[] {
  const notes = backups.flatMap((tested) =>
    (tested.exports ?? []).map(({ application }) => {
      const subject = `Only ${application.name} can import the export in ${titleOfBackup(tested, backups)}.`;
      const planned = planImport(deployment, application);
      if (planned === null)
        return `${subject} No import command is known for this system, so add a step to the runbook. See ${application.documentation}`;
      return `${subject} A rebuild can import it into an empty installation, for ${planned.restores.join(', ')}.`;
    }),
  );
  return [...new Set(notes)];
}
