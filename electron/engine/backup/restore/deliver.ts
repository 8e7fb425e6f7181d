/** The second half of a restore: what was staged goes into the target. What fails is taken back, or it is said what is left. */
import { constants, mkdirSync, rmSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { BackupRestore } from '../../../contract/restore.ts';
import { errorCode, errorMessage } from '../../base/platform/attempt.ts';
import { moveTree } from '../contents/copy-tree.ts';
import { listSome } from '../contents/list-some.ts';
import { FORMATS } from '../formats/formats.ts';
import { countScript } from './count-script.ts';
import { partOf, type Staged, type StagedDatabase } from './staged.ts';
import { ServerRefused, type TargetServer } from './target-server.ts';

export interface Delivery extends Pick<BackupRestore, 'written' | 'notes'> {
  /** Why not all was written, as whole sentences. */
  fault: string | null;
}

type Database = Staged & StagedDatabase;

const DONE: Delivery = { written: 'all', fault: null, notes: [] };

/** The staged folders lie on the same disk, so this only renames. Files of an inner archive go below its path. */
export function deliverToFolder(staged: readonly Staged[], target: string): Delivery {
  try {
    for (const { kind, folder, way } of staged)
      moveTree(folder, kind === 'files' ? join(target, partOf(way)) : target, () => true);
    return DONE;
  } catch (thrown) {
    const fault = `Not all files could be put in place: ${errorMessage(thrown)}. Delete ${target}, and restore again.`;
    return { written: 'some', fault, notes: [] };
  }
}

export async function deliverToFile({ folder, file }: Database, target: string): Promise<Delivery> {
  try {
    mkdirSync(dirname(target), { recursive: true });
    await chmod(join(folder, file), 0o600);
    await copyFile(join(folder, file), target, constants.COPYFILE_EXCL);
    return DONE;
  } catch (thrown) {
    if (errorCode(thrown) !== 'EEXIST') rmSync(target, { force: true, maxRetries: 0 });
    return { written: 'nothing', fault: `The file cannot be written: ${errorMessage(thrown)}.`, notes: [] };
  }
}

/** @throws EngineError `refused` when the database has one of the tables */
export async function deliverToServer(staged: Database, server: TargetServer, signal: AbortSignal): Promise<Delivery> {
  const { client, options, database } = server;
  const present = await server.listNames();
  refuseClash(staged, present ?? [], database);
  const notes: string[] = [];
  let isCreated = false;
  try {
    if (present === null) await server.run({ run: client.create(options, database) });
    isCreated = present === null;
    notes.push(...(await provideRoles(staged, server)));
    await server.run(loadCommand(staged, server));
  } catch (thrown) {
    if (!(thrown instanceof ServerRefused) && !signal.aborted) throw thrown;
    const why = signal.aborted ? 'The restore was stopped.' : `The server refused it: ${errorMessage(thrown)}.`;
    const left = await takeBack(staged, server, isCreated);
    return { written: left === null ? 'nothing' : 'some', fault: left === null ? why : `${why} ${left}`, notes };
  }
  return compareCounts(staged, server, notes);
}

function refuseClash({ names, isOriginal }: Database, present: readonly string[], database: string): void {
  // Some servers do not tell capitals from small letters.
  const own = new Set(names.map((name) => name.toLowerCase()));
  const taken = present.filter((name) => isOriginal || own.has(name.toLowerCase()));
  if (taken.length > 0)
    throw new EngineError(
      'refused',
      `The database ${database} has ${listSome(taken)} already, and a restore never replaces what is there.`,
      { hint: 'Name a new database, or rename what is there first.' },
    );
}

function loadCommand({ folder, file, way, isOriginal }: Database, { client, options, database }: TargetServer) {
  const level = way.at(-1);
  const original = isOriginal && level !== undefined ? FORMATS[level.engine].loadOriginal : undefined;
  const path = join(folder, file);
  return (
    original?.program({ file: path, stages: [] }, database, level?.evidence ?? {}) ??
    client.load(options, database, path)
  );
}

/** @returns notes */
async function provideRoles({ roles, way }: Database, server: TargetServer): Promise<string[]> {
  const level = way.at(-1);
  const known = server.client.roles;
  if (known === undefined || level === undefined || FORMATS[level.engine].loadOriginal?.keepsOwners !== true) return [];
  const present = roles.length === 0 ? [] : await server.ask(known.list);
  const missing = roles.filter((role) => !present.includes(role));
  if (missing.length === 0) return [];
  await server.run({ run: known.create(missing) });
  return [`These roles were created, because the dump names them: ${listSome(missing)}. They cannot log in yet.`];
}

/** @returns what is left, as whole sentences; null for nothing */
async function takeBack({ names }: Database, server: TargetServer, isCreated: boolean): Promise<string | null> {
  const { client, options, database } = server;
  if (!isCreated)
    return client.isAtomic
      ? null
      : `The database ${database} may now hold incomplete tables of the backup, such as ${listSome(names)}. Drop them before you restore again.`;
  return server.run({ run: client.drop(options, database) }, { isCleanup: true }).then(
    () => null,
    () => `The new database ${database} is incomplete, and could not be removed. Drop it before you restore again.`,
  );
}

async function compareCounts({ tables }: Database, server: TargetServer, notes: string[]): Promise<Delivery> {
  try {
    const short = (await server.ask(countScript(server.client, tables))).slice(0, -1);
    if (short.length === 0) return { ...DONE, notes };
    const fault = `The server took the data, but these tables have fewer rows than the backup: ${listSome(short)}. Do not use the database before you know why.`;
    return { written: 'some', fault, notes };
  } catch (thrown) {
    return { ...DONE, notes: [...notes, `The rows were not counted again on the server: ${errorMessage(thrown)}.`] };
  }
}
