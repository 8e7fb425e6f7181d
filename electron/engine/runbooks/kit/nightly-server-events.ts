/** What the journal says about the nightly server, on that server and on a laptop. */
import { join } from 'node:path';
import { z } from 'zod';
import type { NightlyServerStatus } from '../../../contract/nightly-server.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { readKitContents } from './kit-contents.ts';

export const SERVER_CREATED = 'nightly-server.created';
export const SERVER_JOINED = 'nightly-server.joined';
export const SERVER_REMOVED = 'nightly-server.removed';
export const KIT_PUBLISHING = 'kit.publishing';
export const KIT_PUBLISHED = 'kit.published';
export const KIT_FETCHING = 'kit.fetching';
export const KIT_FETCHED = 'kit.fetched';
/** The results of a kit from after an attack, of which only the ransomware alarms are used. */
export const KIT_ALARMS_FETCHED = 'kit.alarms-fetched';
export const KIT_ACCEPTING = 'kit.accepting';
export const KIT_ACCEPTED = 'kit.accepted';

interface Folder {
  journal: Pick<JournalReader, 'events'>;
  dataDir: string;
}

export interface NightlyServer {
  repository: string;
  /** It only signs published kits. It is not among the trusted keys, so such a kit cannot be imported. */
  vkey: string;
  /** `server` is the nightly server itself, and `kit` a laptop that knows it from an imported kit. */
  knownAs: 'server' | 'creator' | 'kit';
}

const Named = z.object({ repository: z.string(), vkey: z.string() });
export const BlobReference = z.object({ sha256: z.string(), size: z.int() });

const KitFetched = z.object({
  vkey: z.string(),
  number: z.int(),
  root: z.string(),
  made_at: z.string(),
  host: z.string().nullable(),
  results: BlobReference.nullable(),
  unreviewed: z.array(z.string()),
});
export type KitFetched = z.infer<typeof KitFetched>;

export const nightlyServerFolder = (dataDir: string): string => join(dataDir, 'nightly-server');

/** On the server. The next kit is packed over it, so that unchanged files keep their ciphertext. */
export const publishedKitFolder = (dataDir: string): string => join(nightlyServerFolder(dataDir), 'kit');

export function readNightlyServer({ journal, dataDir }: Folder): NightlyServer | null {
  const last = [...journal.events({ types: [SERVER_CREATED, SERVER_JOINED, SERVER_REMOVED] })].at(-1);
  if (last?.type === SERVER_REMOVED) return null;
  if (last !== undefined)
    return { ...Named.parse(last.data), knownAs: last.type === SERVER_JOINED ? 'server' : 'creator' };
  const carried = readKitContents(kitRoot(dataDir))?.nightly_server;
  return carried === undefined ? null : { ...carried, knownAs: 'kit' };
}

/** Oldest first. */
export function listFetchedKits({ journal }: Folder, { vkey }: NightlyServer): KitFetched[] {
  const all = Array.from(journal.events({ types: [KIT_FETCHED] }), ({ data }) => KitFetched.parse(data));
  return all.filter((one) => one.vkey === vkey);
}

export function toServerStatus({ repository }: NightlyServer, fetched: KitFetched | undefined): NightlyServerStatus {
  if (fetched === undefined) return { repository, kit: null, unreviewed: [] };
  const { number, made_at, host, unreviewed } = fetched;
  return { repository, kit: { number, made_at, host }, unreviewed };
}
