/**
 * The `velero` format: a backup in Velero's object store layout, or just its tarball.
 *
 *   backups/NAME/velero-backup.json            the Backup object, with its `phase` and timestamps
 *   backups/NAME/NAME.tar.gz                   resources/RESOURCE/(cluster|namespaces/NAMESPACE)/NAME.json
 *   backups/NAME/NAME-resource-list.json.gz    the list of included resources
 *   backups/NAME/NAME-….gz                     logs, volumes, results
 *
 * See "Output file format" in the Velero documentation.
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { readNamedFile } from '../../../base/files/read-text-file.ts';
import { parseJson, attempt } from '../../../base/platform/attempt.ts';
import type { BackupContext } from '../../core/context.ts';
import { levelFailed, levelVerified } from '../../core/levels.ts';
import type { TarReading } from '../tar/read-tar.ts';
import { readCompressed, readOrDescribeFault } from '../../layers/read-compressed.ts';
import { listVeleroClaims } from './list-claims.ts';
import { NEEDS_VELERO, type VeleroListing } from '../../../../contract/velero.ts';
import { type BackupInspection, notListed, type FileFormat } from '../format.ts';
import { describeTarFault, readTarOrFault } from '../tar/read-tar.ts';
import { tar } from '../tar/tar.ts';
import { faultCorrupt, faultEmpty, type FoundFault, prefixFault } from '../../core/fault.ts';
import { FILES } from '../../contents/content.ts';
import { extractTar } from '../tar/tar-commands.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { RestoredBackup } from '../../core/restored.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';

const RECORD = 'velero-backup.json';
/** Size limit for one Kubernetes object. etcd itself allows at most 1.5 MiB. */
const OBJECT_BYTES = 8 * 1024 * 1024;
/** Large enough for the names of a million objects. */
const LIST_BYTES = 128 * 1024 * 1024;

const Time = z.iso.datetime({ offset: true }).nullish();
const Backup = z.looseObject({
  metadata: z.looseObject({ name: z.string() }),
  status: z
    .looseObject({
      phase: z.string().optional(),
      errors: z.int().optional(),
      warnings: z.int().optional(),
      startTimestamp: Time,
      completionTimestamp: Time,
      expiration: Time,
      failureReason: z.string().optional(),
    })
    .default({}),
});
type Backup = z.infer<typeof Backup>;
const KubernetesObject = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string(), namespace: z.string().optional() }),
});
const ResourceList = z.record(z.string(), z.array(z.string()));

const NO_CLUSTER = {
  reason: NEEDS_VELERO,
  message: 'Its objects are intact, but only Velero can read its volumes, in a rehearsal on a sandbox cluster.',
};

export const velero: FileFormat = {
  title: () => 'Velero backup',
  marks: { bytes: /^metadata\/version\0.{240}ustar/su, folder: /\/velero-backup\.json$/u, depth: 2, within: 'backups' },
  content: FILES,
  stockCommands: ({ input, isFolder, folder }) => [
    isFolder
      ? { run: ['tar', '--extract', `--file=${tarballIn(input.file)}`, `--directory=${folder}`] }
      : extractTar(input, folder),
    { comment: 'To restore the objects into a cluster, run: velero restore create --from-backup NAME' },
  ],
  statedTime(path) {
    const { completionTimestamp, startTimestamp } = recordOf(path)?.status ?? {};
    const time = completionTimestamp ?? startTimestamp;
    return time == null ? undefined : { at: Date.parse(time), by: RECORD };
  },
  inspect: (path, context) =>
    statSync(path).isDirectory() ? inspectFolder(path, context) : inspectTarball(path, null, context),

  async restore(path, context, options): Promise<RestoredBackup> {
    const isFolder = statSync(path).isDirectory();
    const listing = isFolder
      ? await readListing(path, context)
      : { backup: basename(path), started: '', completed: '', claims: [] };
    const restored = await tar.restore(isFolder ? tarballIn(path) : path, context, options);
    return {
      ...restored,
      velero: listing,
      unproven: NO_CLUSTER,
      detail: 'objects extracted, not restored into a cluster',
    };
  },
};

async function readListing(path: string, context: BackupContext): Promise<VeleroListing> {
  const { metadata, status } = recordOf(path) ?? {};
  const objects = new Objects();
  await readTarOrFault(tarballIn(path), context, (name, size) =>
    name.startsWith('resources/persistentvolumeclaims/') ? objects.member(name, size) : null,
  );
  objects.end();
  const list = (name: string): unknown => parseJson(unpacked(listFile(path, name)));
  const lists = { podVolumes: list('podvolumebackups'), volumeInfo: list('volumeinfo') };
  return {
    backup: metadata?.name ?? basename(path),
    started: status?.startTimestamp ?? '',
    completed: status?.completionTimestamp ?? '',
    claims: listVeleroClaims([...objects.claims.values()], lists),
  };
}

const listFile = (path: string, name: string): string =>
  join(path, `${basename(tarballIn(path), '.tar.gz')}-${name}.json.gz`);

async function inspectFolder(path: string, context: BackupContext): Promise<BackupInspection> {
  const record = recordOf(path);
  if (record === null) return notListed(faultCorrupt(`${RECORD} is corrupt: it is not a Velero Backup object`), RECORD);
  const fault =
    phaseFault(record) ??
    (existsSync(tarballIn(path)) ? null : faultCorrupt(`the tarball ${basename(tarballIn(path))} is missing`));
  if (fault !== null) return { ...notListed(fault, RECORD), facts: factsOfRecord(record) };
  const damaged = await corruptFile(path, context);
  if (damaged !== null) return { ...notListed(damaged), facts: factsOfRecord(record) };
  const inspection = await inspectTarball(tarballIn(path), resourceList(path), context);
  return { ...inspection, facts: { ...inspection.facts, ...factsOfRecord(record), volumes: volumesIn(path) } };
}

/** @param promised The expected objects as `objectKey` keys, or null if there is no resource list. */
async function inspectTarball(
  path: string,
  promised: Set<string> | FoundFault | null,
  context: BackupContext,
): Promise<BackupInspection> {
  if (promised !== null && 'fault' in promised) return notListed(promised, 'resource list');
  const objects = new Objects();
  const reading = await readTarOrFault(path, context, (name, size) => objects.member(name, size));
  if ('fault' in reading) return notListed(reading);
  const fault = describeTarFault(reading) ?? objects.end() ?? shortfall(objects, promised);
  if (fault !== null) return notListed(fault);
  const list = promised === null ? '' : ', including all in the resource list';
  return {
    listed: levelVerified('every object read', `${objects.keys.size} Kubernetes objects${list}`),
    intact: sealed(reading)
      ? levelVerified('gzip checksum', 'all gzip checksums match')
      : levelFailed(
          'gzip checksum',
          faultCorrupt("the tarball has no checksum because it is not compressed, unlike Velero's own tarballs"),
        ),
    restoredSize: [...reading.files.values()].reduce((sum, size) => sum + size, 0),
    facts: { objects: objects.keys.size, namespaces: objects.namespaces.size },
  };
}

const sealed = ({ wrapping, checksummed }: TarReading): boolean => wrapping === 'gzip' && checksummed;

/** Parses each object in the tarball once, after its last byte has been read. */
class Objects {
  readonly keys = new Set<string>();
  readonly namespaces = new Set<string>();
  readonly claims = new Map<string, unknown>();
  #open: { name: string; chunks: Buffer[] } | null = null;
  #fault: FoundFault | null = null;

  member(name: string, size: number): ((chunk: Buffer) => void) | null {
    this.#close();
    if (!/^resources\/.+\.json$/u.test(name)) return null;
    if (size > OBJECT_BYTES) {
      this.#fault ??= faultCorrupt(`${name} is too large for a Kubernetes object`);
      return null;
    }
    const open = { name, chunks: new Array<Buffer>() };
    this.#open = open;
    return (chunk) => open.chunks.push(chunk);
  }

  /** Returns the fault of the first invalid object, if any. */
  end(): FoundFault | null {
    this.#close();
    return this.#fault ?? (this.keys.size === 0 ? faultEmpty('the backup is empty: it contains no objects') : null);
  }

  #close(): void {
    if (this.#open === null) return;
    const { name, chunks } = this.#open;
    this.#open = null;
    const object = KubernetesObject.safeParse(parseJson(Buffer.concat(chunks).toString('utf8')));
    if (!object.success) this.#fault ??= faultCorrupt(`${name} is corrupt: it is not a Kubernetes object`);
    else {
      const { apiVersion, kind, metadata } = object.data;
      const prefix = metadata.namespace === undefined ? '' : `${metadata.namespace}/`;
      this.keys.add(objectKey(`${apiVersion}/${kind}`, `${prefix}${metadata.name}`));
      if (kind === 'PersistentVolumeClaim') this.claims.set(`${prefix}${metadata.name}`, object.data);
      if (metadata.namespace !== undefined) this.namespaces.add(metadata.namespace);
    }
  }
}

const objectKey = (type: string, name: string): string => `${type} ${name}`;

function shortfall({ keys }: Objects, promised: Set<string> | null): FoundFault | null {
  const missing = [...(promised ?? [])].filter((key) => !keys.has(key));
  return missing[0] === undefined
    ? null
    : faultCorrupt(
        `${missing[0]} is in the resource list but missing from the tarball${missing.length === 1 ? '' : ` (and ${missing.length - 1} more)`}`,
      );
}

/** Returns null if there is no list, as with Velero before version 1.1. */
function resourceList(path: string): Set<string> | FoundFault | null {
  const file = listFile(path, 'resource-list');
  if (!existsSync(file)) return null;
  const list = ResourceList.safeParse(parseJson(unpacked(file)));
  if (!list.success) return faultCorrupt(`${basename(file)} is corrupt: it is not a resource list`);
  return new Set(Object.entries(list.data).flatMap(([type, names]) => names.map((name) => objectKey(type, name))));
}

async function corruptFile(path: string, context: BackupContext): Promise<FoundFault | null> {
  for (const name of readdirSync(path).filter((one) => one.endsWith('.gz') && join(path, one) !== tarballIn(path))) {
    const read = await readOrDescribeFault(() => readCompressed(join(path, name), {}, context), context.signal, 'file');
    if ('fault' in read) return prefixFault(name, read);
    if (read.wrapping !== 'gzip') return faultCorrupt(`${name} is corrupt: it is not a gzip file`);
  }
  return null;
}

function phaseFault({ status }: Backup): FoundFault | null {
  if (status.phase === 'Completed') return null;
  // The data mover is still uploading when the backup first appears in the bucket.
  if (status.phase === 'WaitingForPluginOperations' || status.phase === 'Finalizing')
    throw new InconclusiveError(
      'unfinished',
      'Velero is still writing this backup. Test it later, or select an earlier one.',
    );
  const errors = status.errors === undefined ? '' : `, with ${status.errors} errors`;
  return faultCorrupt(
    `Velero did not complete the backup: its phase is ${status.phase ?? 'not set'}${errors}${status.failureReason === undefined ? '' : ` (${status.failureReason.slice(0, 100)})`}`,
  );
}

function factsOfRecord({ metadata, status }: Backup): BackupFacts {
  return {
    backup: metadata.name,
    phase: status.phase ?? null,
    warnings: status.warnings ?? 0,
    errors: status.errors ?? 0,
    expires: status.expiration ?? null,
  };
}

/** Counts the volumes whose data is stored elsewhere, in a file repository or as provider snapshots. */
function volumesIn(path: string): number {
  const lists = readdirSync(path).filter((name) =>
    /-(?:podvolumebackups|volumesnapshots|csi-volumesnapshots)\.json\.gz$/u.test(name),
  );
  return lists.reduce((sum, name) => {
    const list = parseJson(unpacked(join(path, name)));
    return sum + (Array.isArray(list) ? list.length : 0);
  }, 0);
}

/** The tarball and its directory are named after the backup. A renamed directory must contain only one tarball. */
function tarballIn(path: string): string {
  const named = join(path, `${recordOf(path)?.metadata.name ?? basename(path)}.tar.gz`);
  if (existsSync(named)) return named;
  const only = readdirSync(path).filter((name) => name.endsWith('.tar.gz'));
  if (only.length > 1)
    throw new InconclusiveError(
      'refused',
      `${path} contains several tarballs, and none matches the backup name. Store each backup in a separate folder.`,
    );
  return join(path, only[0] ?? basename(named));
}

/** Returns an empty string if the content exceeds the size limit, which guards against decompression bombs. */
function unpacked(path: string): string {
  return (
    attempt(() => gunzipSync(readNamedFile(path, LIST_BYTES), { maxOutputLength: LIST_BYTES }).toString('utf8')) ?? ''
  );
}

function recordOf(path: string): Backup | null {
  return Backup.safeParse(parseJson(readNamedFile(join(path, RECORD), SIZE_LIMITS.document).toString())).data ?? null;
}
