/** Finds the files that make up the latest restore point of a backup. Nothing is written. */
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { createReadStream } from 'node:fs';
import { type BackupFacts, factsOf } from '../../../../contract/backup-facts.ts';
import type { BackupFormatId } from '../../../../contract/check.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../../contract/restore-test.ts';
import { describeSuspicion, findSuspicion } from '../../../../contract/suspicion.ts';
import { toSentence } from '../../../../contract/wording.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { firstFailed, isRestoredLevel } from '../../../backups/core/levels.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import { FORMATS, repositoryOf } from '../../../detection/formats/registry.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import { backupName, isDated } from '../../../backups/names/series.ts';
import { readBackup } from '../../../restore/read/read-backup.ts';
import { buildSpec } from '../../../detection/recognise/build-spec.ts';
import { type NamedBackup, recogniseNamed } from '../../../detection/recognise/recognise-named.ts';
import { companionNames } from '../../../detection/restore-points/companion-files.ts';
import { findRestorePoints } from '../../../detection/restore-points/find-restore-points.ts';
import { isRelativeName, SEALED_SUFFIX, storedName } from '../../../backups/sources/kit/copy-index.ts';
import type { ListedFile } from '../../../backups/sources/location.ts';
import { changedWhileRead } from '../../../backups/sources/stored-file.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import {
  indexMarks,
  isFaulty,
  isRestoreTest,
  readRestoreTestMarks,
} from '../../../recovery/point-selection/test-results.ts';
import { refusePathCollisions } from '../../../runbooks/format/manifest.ts';
import type { PassedEntry } from '../../../backups/core/file-pass.ts';
import { readAttributes } from '../../../backups/formats/tar/folder-attributes.ts';
import { tarHeaders, tarOfFiles, tarPadding } from '../../../backups/transfer/write-tar.ts';
import { listTree } from '../../../backups/transfer/pass-over-tree.ts';
import {
  type Origin,
  type SourceFile,
  type SourceStore,
  withSourceStore,
  requireFileLocation,
} from './source-store.ts';
import type { SystemBackup } from './system-backups.ts';

interface Content {
  /** The file or folder to restore from. */
  name: string;
  files: SourceFile[];
  folders: string[];
  isEncrypted?: boolean;
  /** Set if the copy has another format than the original. */
  engine?: BackupFormatId;
  /** The names of the earlier backups that it needs, oldest first. */
  dependsOn?: string[];
}

export interface PlannedCopy extends Content, Origin {
  /** The name of its folder on the drive. */
  id: string;
  made_at: string;
  isRepository: boolean;
  point: { backup: RecognisedBackup; copy: DatedRestorePoint };
}

/** Anything else in the folder, such as a dump or a password file, is not encrypted. */
const RESTIC_FILES = /^(?:config|(?:keys|index|snapshots|data(?:\/\w\w)?)\/[\da-f]{64})$/u;
const BORG_FILES = /^(?:README|config|nonce|(?:hints|index|integrity)\.\d+|data\/\d+\/\d+)$/u;
/** The start of a segment in hex: magic, checksum, size, the tag PUT, an ID, and a key type that encrypts. */
const ENCRYPTED_SEGMENT = /^424f52475f534547.{16}00.{64}0[01345]/u;
const SEGMENT_HEAD_BYTES = 50;
/** A kit's manifest allows 16 levels. */
const MAX_DEPTH = 14;

function refuse(why: string): never {
  throw new InconclusiveError('refused', why);
}

/** @throws InconclusiveError if the backup cannot be read, or must not replace an earlier copy */
export async function planCopy(
  folder: DataFolder,
  { system, runbook, check }: SystemBackup,
  source: NamedBackup,
  context: BackupContext,
): Promise<PlannedCopy> {
  const backup = await recogniseNamed(source, context);
  if ('outcome' in backup) refuse(backup.summary);
  const [copy] = backup.copies;
  if (copy === undefined) refuse(`No backup found at ${source.at}.`);
  if (backup.engine === 'velero') refuse('Velero only restores from its own storage location.');
  if (backup.source.wal !== undefined) refuse('A base backup with a separate WAL archive cannot be copied.');
  const suspicion = findSuspicion(folder.suspicions().get(system) ?? [], Date.parse(copy.made_at));
  if (suspicion !== undefined) refuse(describeSuspicion(suspicion));
  const tested = readTestedFacts(folder, backup, copy, check);
  const spec = await buildSpec({ backup }, copy, context);
  if ('outcome' in spec) refuse(spec.summary);
  const isRepository = repositoryOf(spec.engine) !== null;
  const content = await withSourceStore(source, context, (store) =>
    isRepository ? listRepository(spec, store) : listRestorePoint(spec, Date.parse(copy.made_at), tested, store),
  );
  requireStorable(content);
  const id = `${idOf(backup)}${content.isEncrypted === true ? '' : SEALED_SUFFIX}`;
  return { ...content, id, runbook, source, isRepository, made_at: copy.made_at, point: { backup, copy } };
}

/** Returns null if the restore point has not passed a restore test. */
function readTestedFacts(
  { journal }: DataFolder,
  { source }: RecognisedBackup,
  copy: DatedRestorePoint,
  check: string,
): BackupFacts | null {
  const marksOf = indexMarks(readRestoreTestMarks(journal), { at: source.at, check });
  const mark = marksOf(copy).at(-1);
  if (mark === undefined) return null;
  if (isFaulty(mark) && !isRestoredLevel(mark.level)) refuse(`Its restore test failed. ${mark.summary}`);
  return isRestoreTest(mark) ? factsOf(mark.evidence) : null;
}

/** It has no digits, which could be read as a date. */
function idOf({ pattern, source }: RecognisedBackup): string {
  const digest = hash('sha256', `${source.endpoint ?? ''} ${pattern}`, 'buffer').subarray(0, 6);
  const letters = String.fromCharCode(...digest.map((byte) => 0x61 + (byte % 26)));
  const words =
    backupName(pattern)
      .toLowerCase()
      .match(/[a-z]+/gu) ?? [];
  return [...words.slice(0, 3), letters].join('-');
}

function requireStorable({ files, folders }: Content): void {
  const names = files.map(({ name }) => name);
  if (names.length === 0) refuse('It has no files.');
  const odd = [...names, ...folders].find((name) => !isRelativeName(name) || name.split('/').length > MAX_DEPTH);
  if (odd !== undefined) refuse(`A kit cannot store the path ${odd}.`);
  refusePathCollisions(names.map(storedName));
}

function toSourceFile(file: ListedFile, base: string): SourceFile {
  const { at, size, mtimeMs } = file;
  const name = at.slice(base.length + 1);
  return { name, size, mtimeMs, version: `${size} ${mtimeMs}`, read: (store) => store.read(file) };
}

const parentOf = (at: string): string => at.slice(0, at.lastIndexOf('/'));

async function listFolder(at: string, store: SourceStore, base = parentOf(at)): Promise<Content> {
  const { files, folders } = await store.listTree(at);
  const name = at.slice(base.length + 1);
  return {
    name,
    files: files.map((file) => toSourceFile(file, base)),
    folders: folders.map((one) => `${name}/${one.name}`),
  };
}

/** The restore points of a repository share their data, so all of them are copied. */
async function listRepository({ at, engine, cipher }: BackupSpec, store: SourceStore): Promise<Content> {
  const all = await listFolder(requireFileLocation(at).at, store);
  const isEncrypted =
    engine === 'restic' ? cipher !== undefined : engine === 'borg' && (await isEncryptedBorg(all, store));
  if (!isEncrypted) return all;
  const own = engine === 'restic' ? RESTIC_FILES : BORG_FILES;
  const files = all.files
    .map((file) => ({ ...file, name: file.name.slice(all.name.length + 1) }))
    .filter(({ name }) => own.test(name));
  return { name: '', files, folders: [], isEncrypted };
}

/** With an empty passphrase, the key in the repository opens it for anyone. An exported key may have none either. */
function hasBorgPassphrase({ secrets, passwordSecret = '' }: BackupContext): boolean {
  const secret = new TextDecoder().decode(secrets.get(passwordSecret)?.bytes());
  return secret !== '' && !secret.includes('\n');
}

/** A passphrase is not enough, because Borg's "authenticated" modes have one too. */
async function isEncryptedBorg({ files }: Content, store: SourceStore): Promise<boolean> {
  const [largest] = files.filter(({ name }) => /\/data\/\d+\/\d+$/u.test(name)).sort((a, b) => b.size - a.size);
  if (largest === undefined || !hasBorgPassphrase(store.context)) return false;
  const segment = new ByteSource(largest.read(store));
  const head = await segment.peek(SEGMENT_HEAD_BYTES).finally(() => segment.close());
  return ENCRYPTED_SEGMENT.test(head.toString('hex'));
}

const END = Buffer.concat([...tarOfFiles([])]);

const pathOf = (top: string, { name, rawName }: PassedEntry): Buffer =>
  Buffer.concat([Buffer.from(`${top}/`), rawName ?? Buffer.from(name)]);

/** Turns a backup of plain files into a tar archive, because a USB drive may not store owners, modes or links. */
async function archiveFolder(top: string, madeMs: number, context: BackupContext): Promise<SourceFile> {
  const owners = await readAttributes(top, context);
  const entries = listTree(top, false);
  const headersOf = (entry: PassedEntry): Buffer =>
    tarHeaders({
      ...(owners.get(entry.name) ?? entry.owner ?? { uid: 0, gid: 0, mode: 0o755 }),
      name: pathOf('.', entry),
      flag: entry.type === 'folder' ? '5' : entry.type === 'symlink' ? '2' : '0',
      size: entry.size,
      mtime: Math.max(0, Math.floor(entry.mtimeMs / 1000)),
      target: entry.rawTarget ?? Buffer.from(entry.target),
    });
  let size = END.length;
  let version = '';
  for (const entry of entries) {
    const headers = headersOf(entry);
    size += headers.length + entry.size + tarPadding(entry.size).length;
    version = hash('sha256', `${version} ${entry.mtimeMs} ${headers.toString('latin1')}`);
  }
  async function* read(): AsyncGenerator<Buffer> {
    for (const entry of entries) {
      yield headersOf(entry);
      if (entry.type !== 'file') continue;
      const content = createReadStream(pathOf(top, entry));
      yield* content;
      if (content.bytesRead !== entry.size) throw changedWhileRead(entry.name);
      yield tarPadding(entry.size);
    }
    yield END;
  }
  return { name: `${posix.basename(top)}.tar`, size, mtimeMs: madeMs, version, read };
}

async function listRestorePoint(
  spec: BackupSpec,
  madeMs: number,
  tested: BackupFacts | null,
  store: SourceStore,
): Promise<Content> {
  const { at, engine } = spec;
  if (engine === 'folder') {
    if (!store.place.isLocal) return listFolder(at, store);
    const archive = await archiveFolder(at, madeMs, store.context);
    return { name: archive.name, files: [archive], folders: [], engine: 'tar' };
  }
  const { depends_on: earlier = [] } = tested ?? (await readInFull(spec, store.context));
  const [found] = (await findRestorePoints(at, store.place, spec)).copies;
  const content =
    found?.folder === undefined ? await listFiles(spec, earlier, store) : await listFolders(at, earlier, store);
  if (isDated(posix.basename(at))) return content;
  // The date may come from a folder around the backup, which the copy does not have.
  return { ...content, files: content.files.map((file) => ({ ...file, mtimeMs: Math.min(file.mtimeMs, madeMs) })) };
}

/** Keeps a corrupt backup from replacing an intact copy, and finds the backups that an incremental one depends on. */
async function readInFull(spec: BackupSpec, context: BackupContext): Promise<BackupFacts> {
  const node = await readBackup({ spec: { ...spec, level: 'listed' }, context, isPart: false, use: async () => {} });
  if (node.state !== 'opened') refuse(node.message);
  if (node.interruption !== null) refuse(node.interruption.summary);
  const failed = firstFailed(node.levels);
  if (failed !== undefined) refuse(`${node.label}: ${toSentence(failed.detail)}`);
  return node.facts;
}

async function listFiles(spec: BackupSpec, earlier: readonly string[], { place }: SourceStore): Promise<Content> {
  const { at, engine } = spec;
  const files: ListedFile[] = [];
  for (const link of [at, ...earlier]) {
    const [found] = (await findRestorePoints(link, place, { engine })).copies;
    if (found === undefined) throw changedWhileRead(link);
    files.push(...(found.split?.pieces ?? [found]));
  }
  const format = FORMATS[engine];
  const suffixes = 'repository' in format ? [] : (format.beside ?? []);
  for (const name of suffixes.flatMap((suffix) => companionNames(posix.basename(at), suffix))) {
    const companion = `${parentOf(at)}/${name}`;
    files.push(...(await place.list(companion)).filter((file) => file.at === companion));
  }
  const base = commonFolder(parentOf(at), files);
  return {
    name: at.slice(base.length + 1),
    files: files.map((file) => toSourceFile(file, base)),
    folders: [],
    dependsOn: earlier.map((link) => link.slice(base.length + 1)),
  };
}

async function listFolders(at: string, earlier: readonly string[], store: SourceStore): Promise<Content> {
  const base = commonFolder(
    parentOf(at),
    earlier.map((link) => ({ at: link })),
  );
  const all: Content[] = [];
  for (const link of [at, ...earlier]) all.push(await listFolder(link, store, base));
  return {
    name: all[0]?.name ?? '',
    files: all.flatMap(({ files }) => files),
    folders: all.flatMap(({ folders }) => folders),
    dependsOn: all.slice(1).map(({ name }) => name),
  };
}

function commonFolder(folder: string, files: readonly Pick<ListedFile, 'at'>[]): string {
  const isCommon = folder === '' || files.every(({ at }) => at.startsWith(`${folder}/`));
  return isCommon ? folder : commonFolder(parentOf(folder), files);
}
