/** The inputs of the merge program. None depends on the target, so a run and a kit have the same. No side effects. */
import { isUnitName, type WholeServer } from '../../../../contract/snapshot.ts';
import { archiveOf, type OwnerNames } from '../../../snapshots/store/files-archive.ts';
import { type ConfigFile, fileOfRoot, privateFileOfRoot, type ServerSetup } from '../../../snapshots/store/source.ts';
import { ACCOUNT_FILES, formatTable, listUnmergedLines, parseAccounts } from '../account-files.ts';
import { parseStatus } from '../dpkg/database.ts';
import { isOwnPackage, OWN_PACKAGE_PATTERN } from '../name-patterns.ts';
import { HOME_START_FILES } from '../../../snapshots/store/start-files.ts';
import { listHeldUserUnits, mayHaveUserJobs } from '../user-units.ts';
import { contentOf, listOwnEdits } from '../own-files.ts';
import { PROGRAM } from './program.ts';

export interface MergeRequest {
  system: string;
  server: Pick<WholeServer, 'accounts' | 'groups' | 'cron_files' | 'firewalls' | 'capabilities'>;
  dataFolders: readonly string[];
  swapFiles: readonly { path: string; bytes: number }[];
  setup: ServerSetup;
  /** The snapshot's own files, which include the account files. */
  stored: readonly ConfigFile[];
  /** The files to install, with production's owners. */
  settings: readonly ConfigFile[];
  /** The files that production has gained since the accepted snapshot, and that must not come back. */
  reverted?: readonly string[];
  /** The names of each file that is in several data folders. Only `complete-data` reads them. */
  hardLinks?: readonly (readonly string[])[];
}

/** Of several names for an id, the first counts. */
function ownerNamesOf({ accounts, groups }: MergeRequest['server']): OwnerNames {
  return {
    users: new Map(accounts.toReversed().map(({ uid, name }) => [uid, name])),
    groups: new Map(groups.toReversed().map(({ gid, name }) => [gid, name])),
  };
}

function listKernelModules(status: string): string[] {
  const own = parseStatus(status).filter(({ isInstalled, isOwn }) => isInstalled && isOwn);
  return own.map(({ name }) => name).filter((name) => !isOwnPackage(name));
}

function listsOf(request: MergeRequest): Record<string, readonly string[]> {
  const { system, server, dataFolders, swapFiles, setup, stored, settings } = request;
  const { users, groups } = ownerNamesOf(server);
  const held = listHeldUserUnits(stored);
  return {
    system: [system],
    accounts: server.accounts.map(({ name }) => name),
    'own-packages': [OWN_PACKAGE_PATTERN],
    'kernel-modules': listKernelModules(setup.status),
    'own-updates': setup.own_updates ?? [],
    'own-edits': listOwnEdits(setup).map(({ path }) => path),
    'account-warnings': listUnmergedLines(stored).map(({ summary, advice }) => `Production's ${summary} ${advice}`),
    'cron-files': server.cron_files,
    firewalls: server.firewalls.filter(isUnitName),
    settings: settings.map(({ path }) => path),
    reverted: request.reverted ?? [],
    deleted: setup.deleted,
    disabled: setup.disabled,
    interface: [setup.interface],
    'data-folders': dataFolders,
    // An empty entry ends the names of a file.
    'hard-links': request.hardLinks?.flatMap((names) => [...names, '']) ?? [],
    'sparse-files': setup.sparse_files ?? [],
    'swap-files': swapFiles.map(({ path, bytes }) => `${bytes} ${path}`),
    capabilities: server.capabilities?.map(({ digest, value, path }) => [digest, value, path].join('\t')) ?? [],
    'start-files': HOME_START_FILES,
    // A drop-in for "timer" applies to all timers.
    'paused-user-units': mayHaveUserJobs(stored) ? ['timer', ...held.tunnels, ...held.containers] : [],
    'user-tunnels': held.tunnels,
    logs: setup.logs.map(({ uid, gid, mode, path }) =>
      [users.get(uid) ?? uid, groups.get(gid) ?? gid, mode.toString(8), path].join(':'),
    ),
  };
}

function toListFile([name, entries]: [string, readonly string[]]): ConfigFile {
  return fileOfRoot(`/request/${name}`, entries.join('\0'));
}

/** The files for `upload`. They stay on the target, so they have no secret. */
export function listProgramFiles(request: MergeRequest): ConfigFile[] {
  return [
    ...Object.entries(PROGRAM).map(([path, code]) => fileOfRoot(`/${path}`, `${code}\n`)),
    ...Object.entries(listsOf(request)).map(toListFile),
    fileOfRoot('/request/status', request.setup.status),
    fileOfRoot('/request/diversions', request.setup.diversions),
  ];
}

export const programArchive = (request: MergeRequest): Promise<Buffer> => archiveOf(listProgramFiles(request));

/** The input of `apply-accounts`. */
export function accountsArchive({ stored }: MergeRequest): Promise<Buffer> {
  const tables = parseAccounts(stored);
  const files = ACCOUNT_FILES.map((name) => fileOfRoot(`/etc/${name}`, formatTable(tables[name])));
  return archiveOf([...files, ...listUnmergedLines(stored).map(({ copy }) => copy)]);
}

/** The input of `stage-settings`, after the layers. */
export function settingsArchive({ system, server, setup, settings }: MergeRequest): Promise<Buffer> {
  const placed = settings.map((file) =>
    setup.attributed.includes(file.path) ? { ...file, path: `/.content${file.path}` } : file,
  );
  const copies = listOwnEdits(setup).map((edit) =>
    privateFileOfRoot(`/var/lib/blackstart-kept/${system}/production${edit.path}`, contentOf(edit)),
  );
  return archiveOf([...placed, ...copies], ownerNamesOf(server));
}
