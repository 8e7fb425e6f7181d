/** Finds the systems that backups can be added to, and chooses the file paths for a new system. */
import { hash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import type { OwnSystem } from '../../../contract/system-answers.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { type Author, toId } from '../../runbooks/authoring/runbook-text.ts';
import { isExample, ownRunbookId } from '../../runbooks/format/examples.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { findSystem, FORMER_FILE, SYSTEM_FILE } from '../../runbooks/system-file/read-system.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { SystemPlan } from './system-plan.ts';
import { shorten } from '../../../contract/wording.ts';

export interface SystemFiles {
  system: string;
  /** The runbook id. */
  id: string;
  path: string;
  systemPath: string;
  /** Null for a new system. */
  existing: { runbook: Runbook | undefined; definition: SystemFile } | null;
}

export const systemIdOf = (name: string): string => toId(name, 'backup');

export const systemTitleOf = (name: string, system: string): string =>
  shorten(name.replace(/[\p{C}\p{Default_Ignorable_Code_Point}{}]/gu, ' '), 100) || system;

/** Skips copies in the data folder, because the next update would overwrite the change. */
function findExtendable({ library, dataDir }: DataFolder): SystemFiles[] {
  const all = library.list().flatMap((entry): SystemFiles[] => {
    const { runbook, path } = entry;
    if (runbook?.system === undefined || isExample(entry) || path.startsWith(`${dataDir}${sep}`)) return [];
    const { id, system } = runbook.front;
    if (
      id !== ownRunbookId(system, 'restore') &&
      !runbook.steps.some(({ block }) => stageRequestOf(block) !== undefined)
    )
      return [];
    const found = findSystem(system, readBesideOnDisk(path)).system;
    if (found === null) return [];
    const systemPath = join(dirname(path), found.file);
    return [{ system, id, path, systemPath, existing: { runbook, definition: found.definition } }];
  });
  return [...Map.groupBy(all, ({ system }) => system)].flatMap(([system, runbooks]) =>
    runbooks.length === 1 ? runbooks : runbooks.filter(({ id }) => id === ownRunbookId(system, 'restore')),
  );
}

export function listOwnSystems(folder: DataFolder): OwnSystem[] {
  return findExtendable(folder).map(({ system: name, path, existing }) => {
    const places = Object.values(existing?.definition.places ?? {});
    const [host] = places.flatMap((place) => (typeof place === 'object' && 'ssh' in place ? [place] : []));
    const { ssh = '', port, via = '', sudo = false } = host ?? {};
    return { name, path, host: port === undefined ? ssh : `${ssh}:${port}`, via, sudo };
  });
}

/** @throws EngineError `not-found` */
export function requireExtendableSystem(folder: DataFolder, name: string): SystemFiles {
  const found = findExtendable(folder).find(({ system }) => system === name);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `Cannot add a backup to system ${name} on this laptop.`, {
    hint: 'Its runbook must be linked and have no errors. Fix the runbook, or create a new system.',
  });
}

const hint = 'Choose another name. Nothing was overwritten.';

/** @throws EngineError `refused` */
export function requireFreePath(path: string): void {
  if (withDiskErrors('saving the runbook', () => lstatSync(path, { throwIfNoEntry: false })) !== undefined)
    throw new EngineError('refused', `File ${path} already exists.`, { hint });
}

/** @throws EngineError `refused` */
export function requireFreeRunbook({ library }: DataFolder, id: string, path: string): void {
  requireFreePath(path);
  const owner = library.list().find((entry) => entry.id === id && entry.path !== path);
  if (owner !== undefined) throw new EngineError('refused', `Runbook ${id} already exists: ${owner.path}.`, { hint });
}

/** @throws EngineError `refused` if a file or the runbook id already exists. */
export function placeSystem(folder: DataFolder, name: string, into: string): SystemFiles {
  const system = systemIdOf(name);
  const id = ownRunbookId(system, 'restore');
  const named = (end: string): string => resolve(into, `${system}${end}`);
  const files = { path: named(RUNBOOK_SUFFIX), systemPath: named(`.${SYSTEM_FILE}`) };
  [files.path, files.systemPath, named(`.${FORMER_FILE}`)].forEach(requireFreePath);
  requireFreeRunbook(folder, id, files.path);
  // The new system file would shadow the existing one for its runbooks.
  const other = findSystem(system, readBesideOnDisk(files.path)).system;
  if (other !== null)
    throw new EngineError('refused', `System ${system} is already defined by ${basename(other.file)} in ${into}.`, {
      hint,
    });
  return { system, id, ...files, existing: null };
}

/** The plan of an existing system starts from its files. */
export function openPlan({ system, id, path, systemPath, existing }: SystemFiles, author: Author): SystemPlan {
  const plan = new SystemPlan(system, id, author, path);
  plan.systemFile = basename(systemPath);
  if (existing === null) return plan;
  plan.existing = existing.definition;
  const text = readFileSync(systemPath, 'utf8');
  for (const files of [plan.beside, plan.saved]) files.set(plan.systemFile, text);
  if (existing.runbook === undefined) return plan;
  const { steps, front, former } = existing.runbook;
  for (const name of [...steps.map((step) => step.id), ...(former?.removed ?? []), ...Object.keys(front.params ?? {})])
    plan.taken.add(name);
  const bytes = readFileSync(path);
  plan.runbook = bytes.toString('utf8');
  plan.replaces = hash('sha256', bytes);
  return plan;
}
