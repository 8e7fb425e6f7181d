/** Reads the mount table. Vault stores it as one compressed entry, and OpenBao as one entry for each mount. */
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import type { Barrier } from './barrier.ts';
import { LARGEST_ENTRY_BYTES } from './entries.ts';
import { unknownFormat } from './faults.ts';

const GZIP_MARK = 'G'.charCodeAt(0);
/** Every Vault has these, and they hold no secrets of its users. */
const BUILT_IN = /^(?:ns_)?(?:system|identity|cubbyhole|agent_registry)$/u;

const MountEntry = z.looseObject({
  path: z.string(),
  type: z.string(),
  uuid: z.string(),
  namespace_id: z.string().optional(),
  options: z.record(z.string(), z.string()).nullish(),
});
const MountTable = z.union([
  MountEntry.transform((one) => ({ entries: [one] })),
  z.object({ entries: z.array(MountEntry).nullable() }),
]);

export interface Mount {
  /** Ends with a slash. */
  path: string;
  /** The name of its folder below `logical/`. */
  uuid: string;
  /** Null for another kind of secrets engine. */
  kvVersion: 1 | 2 | null;
}

export const isMountTable = (path: string): boolean => /^core\/(?:local-)?mounts(?:\/[^/]+)?$/u.test(path);

function parseTable(plain: Buffer): z.infer<typeof MountEntry>[] {
  const unpack = (): Buffer => gunzipSync(plain.subarray(1), { maxOutputLength: LARGEST_ENTRY_BYTES });
  const text = plain[0] === GZIP_MARK ? attempt(unpack) : plain;
  const table = MountTable.safeParse(parseJson(text?.toString() ?? '')).data;
  if (table === undefined) throw unknownFormat('its mount table has another encoding');
  return table.entries ?? [];
}

function kvVersionOf({ type, options }: z.infer<typeof MountEntry>): Mount['kvVersion'] {
  if (type !== 'kv' && type !== 'generic') return null;
  return options?.['version'] === '2' ? 2 : 1;
}

/**
 * Returns the users' mounts in the root namespace.
 * @throws VaultFault
 */
export function readMounts(barrier: Barrier, core: ReadonlyMap<string, Buffer>): Mount[] {
  const tables = [...core].filter(([path]) => isMountTable(path));
  if (tables.length === 0) throw unknownFormat('it has no mount table');
  return tables
    .flatMap(([path, value]) => parseTable(barrier.open({ path, value })))
    .filter(({ type, namespace_id: namespace }) => !BUILT_IN.test(type) && (namespace || 'root') === 'root')
    .map((entry) => ({ path: entry.path, uuid: entry.uuid, kvVersion: kvVersionOf(entry) }));
}
