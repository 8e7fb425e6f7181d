/** Removes a system from this laptop, with the snapshots and secrets that only it uses. */
import { existsSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { isFinalRunStatus } from '../../../contract/run/final-status.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import type { SystemRemoval } from '../../../contract/system-settings.ts';
import { renameWithRetry, withDiskErrors } from '../../base/files/durable-file.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { baselinesFolder, listBaselines } from '../../comparison/catalog.ts';
import { listSystems } from '../../data-folder/open/find-system.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { dependenciesInUse } from '../../data-folder/open/system-dependencies.ts';
import { readIncidents } from '../../recovery/incident/read-incidents.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { type LibraryEntry, RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { idsOf } from '../../runbooks/own-runbooks/survey.ts';
import { SYSTEM_FILE } from '../../runbooks/system-file/read-system.ts';
import { findServedSystem } from '../../snapshots/image-server/live-state.ts';
import { systemFolder } from '../../snapshots/store/paths.ts';
import { removeSnapshots } from '../../snapshots/store/retention.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { credentialsOf } from './view-settings.ts';
import { listCopiedKeys } from '../add-system/job-repositories.ts';

const refusal = (message: string, hint: string): EngineError => new EngineError('refused', message, { hint });

/**
 * Also accepts a system of which only snapshots are left.
 * @throws EngineError `not-found`, or `refused` if it is in use or its files were not added by themselves.
 */
export function planRemoval(folder: DataFolder, system: string): SystemRemoval {
  const { dataDir, library, credentials } = folder;
  const store = new SnapshotStore(dataDir);
  const all = library.list();
  const entries = listSystems(all).find(({ id, isExample }) => id === system && !isExample)?.entries ?? [];
  if (entries.length === 0 && !store.systems().includes(system))
    throw new EngineError('not-found', `System ${system} was not found among your own systems.`, {
      hint: 'To list them, run: blackstart system list',
    });
  requireIdle(folder, system, entries);
  const additions = findAdditions(folder, system, entries);
  const others = all.filter((entry) => !entries.includes(entry));
  const stored = credentials.list().map(({ name }) => name);
  const named = ownRunbooksIn(entries).flatMap(credentialsOf);
  const shared = [SNAPSHOT_CREDENTIAL, ...ownRunbooksIn(others).flatMap(credentialsOf)];
  // A runbook that cannot be read may use any credential or key.
  const isUseUnknown = others.some(({ runbook }) => runbook === null);
  const unused = isUseUnknown ? [] : named.filter((name) => !shared.includes(name));
  const identities = ownRunbooksIn(others).map((runbook) => runbook.system?.definition.snapshot?.identity);
  const keys = isUseUnknown ? [] : [join(dataDir, 'ssh', system), join(dataDir, 'kubeconfigs', system)];
  const sharedKeys = listCopiedKeys(dataDir, ownRunbooksIn(others));
  if (!isUseUnknown)
    keys.push(...listCopiedKeys(dataDir, ownRunbooksIn(entries)).filter((path) => !sharedKeys.includes(path)));
  const graph = dependenciesInUse(dataDir, ownRunbooksIn(all));
  const isLinkedByFile = additions.every(({ from, linked }) => linked && entries.some(({ path }) => path === from));
  return {
    system,
    dependents: [...graph].flatMap(([other, needs]) => (needs.includes(system) ? other : [])).sort(),
    snapshots: store.ids(system).length,
    baselines: listBaselines(dataDir, system).length,
    credentials: [...new Set(unused)].filter((name) => stored.includes(name)),
    key_files: keys
      .filter((path) => !identities.includes(path))
      .flatMap((path) => [path, `${path}.pub`])
      .filter((path) => existsSync(path)),
    unlinked: additions.map(({ from }) => from),
    renamed: isLinkedByFile ? listGenerated(system, entries) : [],
  };
}

/** The runbooks go last, so that a removal that was interrupted can be repeated. The caller holds the folder lock. */
export async function removeSystem(folder: DataFolder, system: string, by: string): Promise<SystemRemoval> {
  const { dataDir, journal, credentials, added } = folder;
  const removal = planRemoval(folder, system);
  const actor = `person/${by}`;
  for (const name of removal.credentials) await credentials.remove(name, actor);
  const store = new SnapshotStore(dataDir);
  const ids = store.ids(system);
  const hasFolder = store.systems().includes(system);
  if (hasFolder) journal.append({ type: 'snapshot.removing', run: null, actor, data: { system, ids } });
  withDiskErrors('removing the system', () => {
    if (hasFolder) removeSnapshots(store, system, ids);
    for (const path of [...removal.key_files, baselinesFolder(dataDir, system), systemFolder(dataDir, system)])
      rmSync(path, { recursive: true, force: true });
    for (const from of removal.unlinked) added.remove(from, by);
    for (const path of removal.renamed) renameWithRetry(path, freeName(`${path}.removed`));
  });
  return removal;
}

const freeName = (path: string): string => (existsSync(path) ? freeName(`${path}.removed`) : path);

function requireIdle({ runs, dataDir, journal }: DataFolder, system: string, entries: readonly LibraryEntry[]): void {
  const ids = entries.flatMap(idsOf);
  const open = runs.list().find(({ state, runbook }) => !isFinalRunStatus(state) && ids.includes(runbook.id));
  if (open !== undefined) throw refusal(`Run ${open.id} of ${system} is still open.`, 'Finish or abort the run first.');
  // A system that waits for another one, or for its next attempt, has no open run.
  const incident = readIncidents(journal).find(
    ({ mode, closed, members }) => mode === 'live' && closed === null && members.some((one) => one.system === system),
  );
  if (incident !== undefined)
    throw refusal(`System ${system} is part of the open incident ${incident.id}.`, 'Close the incident first.');
  if (findServedSystem(dataDir, system) != null)
    throw refusal(
      `A cluster still pulls the images of ${system} from this laptop.`,
      'Move the images to a registry first.',
    );
}

function findAdditions({ added, dataDir }: DataFolder, system: string, entries: readonly LibraryEntry[]) {
  const isOwn = ({ path }: { path: string }): boolean => entries.some((entry) => entry.path === path);
  const additions = added.list().filter(({ runbooks }) => runbooks.some(isOwn));
  const hint = `Move its files out of that folder, then run: blackstart system remove ${system}`;
  const shared = additions.find(({ runbooks }) => !runbooks.every(isOwn));
  if (shared !== undefined)
    throw refusal(`The folder ${shared.from} was added as a whole, and also has other systems.`, hint);
  const paths = additions.flatMap(({ runbooks }) => runbooks.map(({ path }) => path));
  const other = entries.find(({ path }) => !paths.includes(path));
  if (other === undefined) return additions;
  throw other.path.startsWith(kitRoot(dataDir))
    ? refusal(`System ${system} was imported from the recovery kit.`, 'Remove it on the laptop that packs the kit.')
    : refusal(`Blackstart reads every runbook in ${dirname(other.path)}.`, hint);
}

/** Adding a system never overwrites a file, so these would keep it from being added again. */
function listGenerated(system: string, entries: readonly LibraryEntry[]): string[] {
  const names = [`${system}${RUNBOOK_SUFFIX}`, `${system}-rebuild${RUNBOOK_SUFFIX}`];
  const generated = entries.find(({ path }) => names.includes(basename(path)));
  const file = generated && join(dirname(generated.path), `${system}.${SYSTEM_FILE}`);
  if (file === undefined || !existsSync(file)) return [];
  return [...entries.map(({ path }) => path).filter((path) => dirname(path) === dirname(file)), file];
}
