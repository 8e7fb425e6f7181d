/** Where backups lie, on this laptop or in an object store: the files that an address means, and their first bytes. */
import {
  createReadStream,
  createWriteStream,
  existsSync,
  globSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { EngineError } from '../../../../contract/errors.ts';
import type { BackupSource } from '../../../../contract/prove.ts';
import { isFile, isFolder, namesInFolder } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { ProbeContext } from '../../examine/probe.ts';
import { isS3Address, listedPrefix, matchesAddress, readS3Address, writeS3Address } from './s3/s3-address.ts';
import { NoSuchBucket } from './s3/s3-faults.ts';
import { openS3, type S3Store } from './s3/s3-store.ts';
import { withStoredCredentials } from './s3/stored-credentials.ts';
import { probeFor } from '../../prove/proof-context.ts';
import { isPattern } from '../copies/series.ts';

/** Enough for YEAR/MONTH/DAY/DATABASE/FILE. */
const DEEPEST = 5;
const NO_BACKUPS =
  /^(?:\..*|@eaDir|#recycle|#snapshot|lost\+found|\$RECYCLE\.BIN|System Volume Information|node_modules)$/u;

export interface PlacedFile {
  /** Its whole path or address, with slashes. */
  at: string;
  size: number;
  mtimeMs: number;
}

export interface Place {
  isLocal: boolean;
  list(at: string): Promise<PlacedFile[]>;
  /** Paths of what lies beside one file. */
  neighbours(at: string): Promise<string[]>;
  /** At least the first `bytes`, into a private file. */
  copyBeginning(at: string, bytes: number, to: string): Promise<void>;
}

/** Absolute and with slashes. EngineError `refused` for an address that is not read. */
export function normalizeAddress(at: string): string {
  if (isS3Address(at)) return writeS3Address(readS3Address(at));
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//iu.exec(at)?.[1];
  if (scheme === undefined) return resolve(at).replaceAll(sep, '/');
  throw new EngineError('refused', `Blackstart cannot read backups at ${scheme}:// addresses.`, {
    hint: 'Mount the share or copy the backup to this laptop, then name its path.',
  });
}

export async function withPlace<T>(
  source: BackupSource,
  context: ProbeContext,
  work: (place: Place) => Promise<T>,
): Promise<T> {
  if (!isS3Address(source.at)) return work(THIS_LAPTOP);
  const { bucket } = readS3Address(source.at);
  return withStoredCredentials(probeFor(source, 'tar'), context, async (withKeys) => {
    const store = await openS3({ bucket, endpoint: source.endpoint, credentials: source.credentials }, withKeys);
    try {
      return await work(inStore(store, context.signal));
    } catch (thrown) {
      if (!(thrown instanceof NoSuchBucket)) throw thrown;
      throw new EngineError('not-found', `There is no bucket ${bucket}.`, {
        hint: 'Check the address and the endpoint.',
      });
    } finally {
      store.close();
    }
  });
}

const THIS_LAPTOP: Place = {
  isLocal: true,
  async list(at) {
    const paths = isPattern(at) && !existsSync(at) ? globSync(at) : [at];
    return paths.flatMap((path) => walk(path.replaceAll(sep, '/'), DEEPEST));
  },
  neighbours: async (at) => namesInFolder(dirname(at)).map((name) => `${dirname(at)}/${name}`),
  copyBeginning: (at, bytes, to) =>
    pipeline(createReadStream(at, { end: bytes - 1 }), createWriteStream(to, { mode: 0o600 })),
};

function walk(path: string, depth: number): PlacedFile[] {
  const state = statSync(path, { throwIfNoEntry: false });
  if (state?.isFile() === true) return [{ at: path, size: state.size, mtimeMs: state.mtimeMs }];
  if (state?.isDirectory() !== true || depth === 0) return [];
  const marks = repositoryMarks(path);
  if (marks.length > 0) return marks.flatMap((mark) => walk(mark, 1));
  // a folder that may not be read is an error: passing over it could call an older copy the newest
  return readdirSync(path, { withFileTypes: true })
    .filter(({ name }) => !NO_BACKUPS.test(name))
    .filter((entry) => !entry.isSymbolicLink() || !leadsInto(join(path, entry.name), path))
    .flatMap(({ name }) => walk(`${path.replace(/(?<=^[a-z]:)\/$/iu, '')}/${name}`, depth - 1)); // D:/ has its slash
}

/** `latest.dump` is a second name of a copy. */
function leadsInto(link: string, folder: string): boolean {
  return attempt(() => `${realpathSync(link)}${sep}`.startsWith(`${realpathSync(folder)}${sep}`)) ?? true;
}

/** Of a repository with a million files, the few that show what it is. */
function repositoryMarks(path: string): string[] {
  if (isFolder(`${path}/keys`) && isFolder(`${path}/data`) && isFile(`${path}/config`)) return [`${path}/keys`];
  return namesInFolder(`${path}/backup`)
    .map((stanza) => `${path}/backup/${stanza}/backup.info`)
    .filter((index) => existsSync(index));
}

function inStore(store: S3Store, signal: AbortSignal): Place {
  const below = async (prefix: string): Promise<(PlacedFile & { key: string })[]> => {
    const files = [];
    for await (const { key, size, modifiedMs } of store.list(prefix))
      if (!key.endsWith('/'))
        files.push({ key, at: writeS3Address({ bucket: store.bucket, key }), size, mtimeMs: modifiedMs });
    return files;
  };
  return {
    isLocal: false,
    async list(at) {
      const address = readS3Address(at);
      const all = await below(listedPrefix(address.key));
      const exact = all.filter(({ key }) => key === address.key || key.startsWith(`${address.key}/`));
      if (exact.length > 0) return exact;
      return all.filter(
        ({ key }) => matchesAddress(address, key) || matchesAddress({ ...address, key: `${address.key}/**` }, key),
      );
    },
    neighbours: async (at) => (await below(readS3Address(at).key.replace(/\d[^/]*$/u, ''))).map((file) => file.at),
    async copyBeginning(at, bytes, to) {
      const head = await store.head(readS3Address(at).key);
      if (head === null)
        throw new EngineError('not-found', `There is no backup at ${at}.`, { hint: 'Check the address.' });
      const body: AsyncIterable<Buffer> = await store.read(head, 0, signal);
      await pipeline(
        async function* () {
          let taken = 0;
          for await (const chunk of body) {
            yield chunk;
            taken += chunk.length;
            if (taken >= bytes) return;
          }
        },
        createWriteStream(to, { mode: 0o600 }),
      );
    },
  };
}
