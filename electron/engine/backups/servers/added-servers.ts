/**
 * Locates the servers installed by `kit add`. They are stored outside the kits, so a kit import does not affect them.
 *
 *     DATA/servers/postgres-16/{bin,lib,share}
 *     DATA/servers/postgres-16/added.json      the version and the prefix embedded in the binaries
 *     DATA/servers/mysql-8.4/…
 */
import { join } from 'node:path';
import { z } from 'zod';
import { namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { ServerName } from './pinned-builds.ts';

export const ADDED_NOTE = 'added.json';

const AddedNote = z.object({ major: z.int(), version: z.string(), prefix: z.string() });
export type AddedServer = z.infer<typeof AddedNote> & { folder: string };

export function serversFolder(dataDir: string): string {
  return join(dataDir, 'servers');
}

/** Returns null if the directory was not created by `kit add`. */
export function readAddedServer(folder: string): AddedServer | null {
  const note = AddedNote.safeParse(parseJson(tryReadText(join(folder, ADDED_NOTE)) ?? '')).data;
  return note === undefined ? null : { ...note, folder };
}

/** Returns the servers, latest version first. */
export function listAddedServers(dataDir: string, server: ServerName): AddedServer[] {
  return namesInFolder(serversFolder(dataDir))
    .filter((name) => /^(\w+)-[\d.]+$/u.exec(name)?.[1] === server)
    .flatMap((name) => readAddedServer(join(serversFolder(dataDir), name)) ?? [])
    .toSorted((a, b) => b.version.localeCompare(a.version, 'en', { numeric: true }));
}
