/** Adds a system file's data targets and backup keys to the inventory, and maps each target to its backup. */
import { readdirSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, posix, resolve } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Target } from '../../../contract/system.ts';
import { EVERY_DATABASE } from '../../../contract/databases.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { entryOf, RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { NOT_SIGNED } from '../../runbooks/format/manifest.ts';
import { findSystem, SYSTEM_FILE } from '../../runbooks/system-file/read-system.ts';
import type { System } from '../../runbooks/system-file/system.ts';
import { parentNameOf } from '../../runbooks/system-file/targets/parent-name.ts';
import { parseDocuments, readDeploymentFile, textAt } from '../../base/files/foreign-yaml.ts';
import type { Inventory, ListedAsset } from '../../snapshots/inventory/inventory.ts';
import { ownPathOf } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { engineOfFamily, type BoundDatabase, databaseOf } from '../../databases/registry.ts';

export interface CoveredSystem extends System {
  folder: string;
  /** The runbooks in the same folder as the system file. */
  runbooks: Runbook[];
}

export const isSystemFileName = (path: string): boolean => `.${basename(path)}`.endsWith(`.${SYSTEM_FILE}`);

export function filesBeside(folder: string): string[] {
  return (attempt(() => readdirSync(folder)) ?? []).sort().map((name) => join(folder, name));
}

/** Returns the system or an error message. Returns null if the file has this name but belongs to another program. */
export function readSystemFile(file: string): CoveredSystem | string | null {
  const read = readDeploymentFile(file);
  if ('fault' in read) return read.fault;
  const { text } = read;
  if (!/^["']?blackstart["']?:/mu.test(text)) return null;
  const { documents, fault } = parseDocuments(text);
  const { system, faults } = findSystem(textAt(documents[0], 'system'), readBesideOnDisk(file));
  const [first] = faults;
  if (first !== undefined) return `line ${first.line}: ${first.message.replace(/\.$/u, '')}`;
  if (system === null) return fault ?? 'the file has no system name, or its file name does not match the system name';
  const runbooks = filesBeside(dirname(file))
    .flatMap((path) => (path.endsWith(RUNBOOK_SUFFIX) ? (entryOf(path, NOT_SIGNED).runbook ?? []) : []))
    .filter(({ front }) => front.system === system.definition.system);
  return { ...system, folder: dirname(file), runbooks };
}

function fill({ values, folder }: CoveredSystem, text: string): string {
  return text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) =>
    name === 'runbook_dir' ? folder : String(values[name]?.default ?? whole),
  );
}

function parentOf({ definition }: CoveredSystem, place: Target): Target {
  return definition.places?.[parentNameOf(place) ?? ''] ?? 'laptop';
}

/**
 * Returns the host path of a folder, SQLite file or Compose project. Returns null for other targets and for paths
 * inside a container.
 */
function pathOf(system: CoveredSystem, place: Target): string | null {
  if (place === 'laptop') return system.folder;
  if ('ssh' in place) return '~';
  const own = ownPathOf(place) ?? null;
  const above = own === null ? null : pathOf(system, parentOf(system, place));
  if (own === null || above === null) return null;
  const path = fill(system, own);
  return (isAbsolute(path) ? path : posix.join(above, path)).replace(/(?<=.)\/+$/u, '');
}

export function composeFoldersOf(system: CoveredSystem): { path: string; isHere: boolean }[] {
  return Object.values(system.definition.places ?? {}).flatMap((place) => {
    const path = place !== 'laptop' && 'compose' in place ? pathOf(system, place) : null;
    return path === null ? [] : [{ path, isHere: parentOf(system, place) === 'laptop' }];
  });
}

/** Call this after reading the deployment files, so that targets are matched to existing assets. */
export function addSystem(inventory: Inventory, system: CoveredSystem): void {
  const user = `system ${system.definition.system}`;
  inventory.runbooks.push(...system.runbooks);
  for (const [name, place] of Object.entries(system.definition.places ?? {})) {
    const id = addTarget(inventory, system, name, place, user);
    const [check] = system.runbooks.flatMap((runbook) => backupChecksRestoring(runbook, name));
    if (id !== null && check !== undefined) inventory.statements[id] ??= { backup: check };
  }
  for (const runbook of system.runbooks) addBackupKeys(inventory, runbook, system, user);
  if (system.runbooks.length === 0)
    inventory.notes.add(
      `No runbook for ${user} was found next to its system file, so backups cannot be matched to targets.`,
    );
}

/** Returns check names in the format `RUNBOOK/CHECK`. */
function backupChecksRestoring({ front, steps, checks }: Runbook, place: string): string[] {
  const restores = steps.filter(({ block }) => block.at?.name === place && block.kind === 'run').map(({ id }) => id);
  return checks
    .filter(({ block, follows = [] }) => block.kind === 'backup' && follows.some((id) => restores.includes(id)))
    .map(({ id }) => `${front.id}/${id}`);
}

function addBackupKeys(inventory: Inventory, { front, checks }: Runbook, system: CoveredSystem, user: string): void {
  for (const { block } of checks) {
    const name = block.kind === 'backup' ? block.cipher?.secret : undefined;
    if (name === undefined) continue;
    const sources = (front.secrets?.[name]?.sources ?? []).filter((source) => source !== 'prompt');
    const [file] = sources.flatMap((source) =>
      'file' in source ? resolve(system.folder, fill(system, source.file)) : [],
    );
    const id = inventory.add(
      { kind: 'secret', name, path: file, loss: 'key', hint: 'Required to decrypt a backup.' },
      user,
    );
    const escrow = checks.find(
      ({ block: one }) =>
        one.kind === 'escrow' && sources.some((source) => 'escrow' in source && source.escrow === one.key),
    );
    if (escrow !== undefined) inventory.statements[id] ??= { check: `${front.id}/${escrow.id}` };
  }
}

/** Returns the item id, or null if the target has no data of its own. */
function addTarget(
  inventory: Inventory,
  system: CoveredSystem,
  name: string,
  place: Target,
  user: string,
): string | null {
  if (place === 'laptop') return null;
  const assets = [...inventory.assets.values()];
  const add = (asset: Parameters<Inventory['add']>[0], known: ListedAsset | undefined): string => {
    const id = inventory.add(known ?? asset, user);
    // Anything that a system restores counts as data, regardless of its name.
    Object.assign(inventory.assets.get(id) ?? {}, { loss: 'data' });
    return id;
  };
  const bound = databaseOf(place);
  const family = bound?.engine.family ?? '';
  if ('folder' in place || bound?.by === 'path') {
    const path = pathOf(system, place);
    if (path === null) return add({ kind: 'folder' in place ? 'volume' : 'database', name }, undefined);
    const known = assets.find(
      (one) => one.path !== undefined && (one.path === path || inventory.pathOnServer(one.path) === path),
    );
    const own = 'folder' in place ? { kind: 'volume' as const } : { kind: 'database' as const, database: { family } };
    return add({ ...own, name: inventory.nameOf(path), path }, known);
  }
  const parent = parentOf(system, place);
  if ('volume' in place && parent !== 'laptop' && 'kubernetes' in parent) {
    const claim = fill(system, place.volume);
    const names = [claim, `${fill(system, parent.namespace ?? '')}/${claim}`];
    return add(
      { kind: 'volume', name: claim },
      assets.find((one) => one.kind === 'volume' && names.includes(one.name)),
    );
  }
  if (bound === undefined) return null;
  const written = bound.by === 'name' ? bound.address : (bound.target.database ?? EVERY_DATABASE);
  const database = { family, name: fill(system, written) };
  const known = findOnServerOf(system, bound, assets, database);
  // A URL or a port does not identify an item of its own.
  if (known === undefined && bound.by !== 'name') return null;
  const isTaken = known === undefined && inventory.assets.has(`database:${name}`);
  return add({ kind: 'database', name: isTaken ? `${system.definition.system}/${name}` : name, database }, known);
}

function findOnServerOf(
  system: CoveredSystem,
  { target }: BoundDatabase,
  assets: readonly ListedAsset[],
  database: { family: string; name: string },
): ListedAsset | undefined {
  const parent = parentOf(system, target);
  const hosts = target.host === undefined ? [] : [fill(system, target.host)];
  const found = findDatabase(assets, database, [...serverNamesOf(system, parent), ...hosts]);
  if (found !== undefined || parent === 'laptop' || !('ssh' in parent)) return found;
  // A variable names the host of an outside database, which a system file may reach over SSH.
  return findDatabase(assets, database, [fill(system, parent.ssh).replace(/^.*@/u, '')]);
}

/** Returns names in the format of `Asset.database.containers`. For a pod, returns the workload name. */
function serverNamesOf(system: CoveredSystem, server: Target): string[] {
  if (server === 'laptop') return [];
  if ('pod' in server) return [fill(system, server.pod).replace(/^\w+\/|-\d+$/gu, '')];
  if (!('container' in server)) return [];
  const name = fill(system, server.container);
  const project = parentOf(system, server);
  return [project !== 'laptop' && 'compose' in project ? `${pathOf(system, project) ?? ''}#${name}` : name];
}

/** Matches by server. If the system file specifies no server, matches by database name, provided it is unique. */
function findDatabase(
  assets: readonly ListedAsset[],
  { family, name }: { family: string; name: string },
  servers: readonly string[],
): ListedAsset | undefined {
  const maintenance = engineOfFamily(family)?.sql?.catalog?.maintenance.database;
  const fitting = assets.filter(
    ({ database }) =>
      database !== undefined &&
      ['', family].includes(database.family) &&
      (name === EVERY_DATABASE || [undefined, maintenance, name].includes(database.name)),
  );
  const [only, second] = fitting.filter((one) =>
    servers.every((server) => /^(?:localhost|127\.0\.0\.1)$/u.test(server))
      ? one.database?.name === name
      : servers.some(
          (server) => one.database?.containers?.includes(server) === true || one.name.split('/').at(-1) === server,
        ),
  );
  return second === undefined ? only : undefined;
}
