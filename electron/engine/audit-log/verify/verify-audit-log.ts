/**
 * Independent verifier for a data folder. It shares no code with the journal writer and has its own JSON, hash and note
 * handling. A process that has the journal open must use `verifyAuditLogInChild`, because closing the file after copying
 * it releases SQLite's locks.
 */
import { EngineError } from '../../../contract/errors.ts';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { AuditLogVerification } from '../../../contract/audit-log.ts';
import { APPROVAL_NOTE_BYTES } from './approvals.ts';
import { checkStatement, readAnchors, readCheckpoints } from './checkpoint-files.ts';
import { copyDatabase, readRows } from './database-copy.ts';
import { EntryReader, type NamedBlob } from './entry-reader.ts';
import { Problems } from './problems.ts';
import { readPublicKey, type PublicKey } from './signed-text.ts';

export interface VerifyAuditLogOptions {
  /** Paths of externally stored checkpoints, each a signed note or a line with the size and words. */
  anchors?: readonly string[];
}

/**
 * @throws EngineError `not-found` if the audit log or an anchor does not exist. All other failures are returned as
 * problems.
 */
export async function verifyAuditLog(
  dataDir: string,
  { anchors = [] }: VerifyAuditLogOptions = {},
): Promise<AuditLogVerification> {
  requireRecord(dataDir, anchors);
  const problems = new Problems();
  // Read the checkpoints before copying the database. A concurrent writer may add one, and the copy must not be older
  // than any checkpoint that is checked.
  const statements = [...readAnchors(anchors, problems), ...readCheckpoints(join(dataDir, 'checkpoints'), problems)];
  const head = readHead(dataDir, problems);
  const reader = new EntryReader(problems, [
    ...statements.map((statement) => statement.size),
    ...(head === null ? [] : [head.size]),
  ]);
  await readEntries(dataDir, reader, problems);
  if (head !== null) judgeHead(head, reader, problems);
  const device = deviceKey(dataDir, reader, problems);
  const agreeing = device === null ? [] : judgeAll(dataDir, device, statements, reader, problems);
  const newest = Math.max(0, ...statements.filter(({ source }) => source === 'checkpoint').map(({ size }) => size));
  judgeMissing(dataDir, newest, reader, problems);
  for (const blob of reader.blobs.values()) await judgeBlob(dataDir, blob, problems);
  await reader.approvals.check(async (sha256) => readApprovalNote(blobPath(dataDir, sha256)), problems);
  return {
    ok: problems.list.length === 0,
    entries: reader.tree.size,
    head: { size: reader.tree.size, hash: reader.tree.root() },
    checkpoints: agreeing.filter(({ source }) => source === 'checkpoint').length,
    problems: problems.list,
  };
}

function requireRecord(dataDir: string, anchors: readonly string[]): void {
  const traces = ['journal.sqlite', 'checkpoints', 'keys/device.vkey'].filter((name) =>
    existsSync(join(dataDir, name)),
  );
  if (traces.length === 0)
    throw new EngineError('not-found', `No audit log was found in ${dataDir}.`, {
      hint: 'Specify the correct data folder with --data-dir.',
    });
  const missing = anchors.find((path) => !existsSync(path));
  if (missing !== undefined)
    throw new EngineError('not-found', `Anchor file not found: ${missing}.`, {
      hint: 'Check the path and that the USB drive is connected.',
    });
}

async function readEntries(dataDir: string, reader: EntryReader, problems: Problems): Promise<void> {
  const path = join(dataDir, 'journal.sqlite');
  if (!existsSync(path) || !statSync(path).isFile()) {
    problems.add('database.missing', null, 'The audit log database is missing.');
    return;
  }
  if (existsSync(`${path}-journal`))
    problems.add(
      'database.unexpected-file',
      null,
      'An SQLite rollback journal was found next to the database. Blackstart never leaves one behind.',
    );
  const copy = await copyDatabase(path);
  try {
    readRows(copy, problems, (seq, entry) => {
      if (seq !== reader.tree.size + 1)
        problems.add(
          'entry.seq',
          seq,
          `Row ${reader.tree.size} is followed by row ${seq}. Entries were removed, added or reordered.`,
        );
      reader.read(entry);
    });
  } finally {
    copy.remove();
  }
}

/** A power loss can leave the file empty or zeroed. Any other unparsable content means that it was modified. */
function readHead(dataDir: string, problems: Problems): { size: number; leaf: string } | null {
  const path = join(dataDir, 'checkpoints/head');
  const text = existsSync(path) ? readFileSync(path, 'latin1') : '';
  if (/^\0*$/u.test(text)) return null;
  const [, size, leaf] = /^(\d{1,15}) *([0-9a-f]{64})\n$/u.exec(text) ?? [];
  if (size !== undefined && leaf !== undefined) return { size: Number(size), leaf };
  problems.add('head.unreadable', null, 'checkpoints/head does not contain a valid reference to the last entry.');
  return null;
}

function judgeHead({ size, leaf }: { size: number; leaf: string }, reader: EntryReader, problems: Problems): void {
  if (size > reader.tree.size)
    problems.add(
      'head.ahead',
      null,
      `The latest entries are missing: ${size} were written, but the audit log has only ${reader.tree.size}. They were removed, or the -wal file was deleted.`,
    );
  else if (size > 0 && reader.leaves.get(size) !== leaf)
    problems.add('head.other', size, `Entry ${size} differs from the entry that was written.`);
}

function deviceKey(dataDir: string, reader: EntryReader, problems: Problems): PublicKey | null {
  const path = join(dataDir, 'keys/device.vkey');
  const journaled = reader.deviceKey === null ? null : readPublicKey(reader.deviceKey);
  const stored = existsSync(path) ? readPublicKey(readFileSync(path, 'utf8')) : null;
  if (stored === null) problems.add('key.missing', null, 'keys/device.vkey is missing or cannot be read.');
  if (
    stored !== null &&
    reader.tree.size > 0 &&
    (journaled === null || !journaled.raw.equals(stored.raw) || journaled.name !== stored.name)
  ) {
    problems.add(
      'key.other',
      1,
      'The device key in keys/device.vkey does not match the key at the start of the audit log.',
    );
  }
  return stored ?? journaled;
}

function judgeAll(
  dataDir: string,
  device: PublicKey,
  statements: ReturnType<typeof readCheckpoints>,
  reader: EntryReader,
  problems: Problems,
): typeof statements {
  reader.checkRunKeys(device);
  const found = {
    size: reader.tree.size,
    roots: withEmpty(reader.roots),
    runKeys: reader.runKeys,
    device,
    witnesses: readWitnesses(dataDir),
  };
  return statements.filter((statement) => checkStatement(statement, found, problems));
}

function withEmpty(roots: Map<number, string>): Map<number, string> {
  return roots.set(0, createHash('sha256').digest('hex'));
}

export function readWitnesses(dataDir: string): PublicKey[] {
  const folder = join(dataDir, 'trust');
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.vkey')) : [];
  return names.flatMap((name) => readPublicKey(readFileSync(join(folder, name), 'utf8')) ?? []);
}

/**
 * If a journaled checkpoint is newer than every note, its note was removed. The exception is the last entry, whose note
 * a crash may have prevented.
 */
function judgeMissing(dataDir: string, newest: number, reader: EntryReader, problems: Problems): void {
  for (const seq of reader.journaledCheckpoints) {
    if (seq <= newest || seq === reader.tree.size || existsSync(join(dataDir, `checkpoints/${seq}.note`))) continue;
    problems.add(
      'checkpoint.missing',
      seq,
      `The audit log records a checkpoint at ${seq} entries, but checkpoints/${seq}.note is missing.`,
    );
  }
}

const blobPath = (dataDir: string, sha256: string): string => join(dataDir, 'blobs', sha256.slice(0, 2), sha256);

async function readApprovalNote(path: string): Promise<Buffer | null> {
  return existsSync(path) && statSync(path).isFile() && statSync(path).size <= APPROVAL_NOTE_BYTES
    ? readFile(path)
    : null;
}

async function judgeBlob(dataDir: string, { sha256, size, seq }: NamedBlob, problems: Problems): Promise<void> {
  const path = blobPath(dataDir, sha256);
  if (!existsSync(path) || !statSync(path).isFile()) {
    problems.add('blob.missing', seq, `The output ${sha256} referenced by entry ${seq} is missing.`);
    return;
  }
  const found = statSync(path).size;
  if (found !== size) {
    problems.add('blob.size', seq, `The output ${sha256} is ${found} bytes, but entry ${seq} records ${size}.`);
    return;
  }
  const digest = createHash('sha256');
  // Most outputs are tiny, and a 1 MiB buffer for each would cause heavy garbage collection.
  for await (const chunk of createReadStream(path, { highWaterMark: Math.min(size + 1, 1024 * 1024) }))
    if (Buffer.isBuffer(chunk)) digest.update(chunk);
  if (digest.digest('hex') !== sha256)
    problems.add('blob.digest', seq, `The output ${sha256} referenced by entry ${seq} was modified.`);
}
