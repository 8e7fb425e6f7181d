/** The `litestream` format: a replica of one SQLite database, restored to its latest transaction. */
import { appendFile, copyFile, mkdir, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { pluralize } from '../../../../contract/wording.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { lastErrorLine, runProgram } from '../../../backups/core/run-program.ts';
import { SQLITE_TABLES } from '../file/dialect.ts';
import { type FileFormat, notListed } from '../../../backups/formats/format.ts';
import { detectEncryption } from '../../../backups/layers/detect-encryption.ts';
import { readCompressed, readOrDescribeFault } from '../../../backups/layers/read-compressed.ts';
import { levelVerified, levelUnverified } from '../../../backups/core/levels.ts';
import { askSqlite, faultText, restoreSqlite } from '../file/ask-sqlite.ts';
import { findChain, REPLICA_FILE, type ReplicaChain, type ReplicaFile } from './replica-chain.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';

export const litestream: FileFormat = {
  title: () => 'Litestream SQLite replica',
  marks: { folder: REPLICA_FILE },
  content: SQLITE_TABLES,
  stockCommands: ({ input, database }) => [{ run: ['litestream', 'restore', '-o', database, `file://${input.file}`] }],
  isRestoredFirst: true,

  async inspect(path) {
    const chain = findChain(path);
    if ('fault' in chain) return notListed(chain, 'the names of its files');
    if (chain.files[0] !== undefined && detectEncryption(chain.files[0].path) !== null)
      throw new InconclusiveError(
        'encrypted',
        'The replica is encrypted. Restore it with `litestream restore` and its key, then test the restored database.',
      );
    return {
      listed: levelVerified('the names of its files', `${pluralize(chain.files.length, 'file', 'files')}, no gaps`),
      intact: levelUnverified('the format', 'checksums are verified during the restore'),
    };
  },

  restore: (path, context) =>
    restoreSqlite(context, 'to the latest transaction', async (folder) => {
      const chain = findChain(path);
      const copy = join(folder, 'copy.sqlite');
      if ('fault' in chain) throw new RestoreFailed(chain.detail, chain.fault);
      await (chain.layout === 'wal' ? replayLogs(chain, copy, context) : restoreByProgram(chain.files, copy, context));
      return { copy };
    }),
};

/** Litestream 0.3 stores native SQLite files, so SQLite can replay them directly. */
async function replayLogs(
  { snapshot, logs }: Extract<ReplicaChain, { layout: 'wal' }>,
  copy: string,
  context: BackupContext,
): Promise<void> {
  await unpack(snapshot.path, copy, 'snapshot', context);
  const unpacked: string[] = [];
  for (const [index, segments] of logs.entries()) {
    // One day produces thousands of segments. Concatenating them needs only one process per WAL.
    const log = `${copy}.${index}`;
    for (const { path } of segments) await appendFile(`${log}.lz4`, await readFile(path), { mode: 0o600 });
    await unpack(`${log}.lz4`, log, 'WAL', context);
    await rm(`${log}.lz4`);
    unpacked.push(log);
  }
  const answer = await askSqlite({ ask: 'replay', path: copy, logs: unpacked }, context);
  if (answer.said !== 'replayed') throw new RestoreFailed(faultText(answer));
  const broken = logs[answer.whole]?.[0];
  if (broken !== undefined)
    throw new RestoreFailed(`a segment of the WAL starting at ${basename(broken.path)} is missing or corrupt`);
}

async function unpack(path: string, unpackTo: string, what: string, context: BackupContext): Promise<void> {
  const read = await readOrDescribeFault(() => readCompressed(path, { unpackTo }, context), context.signal, what);
  if ('fault' in read) throw new RestoreFailed(read.detail, read.fault);
}

/** Runs Litestream on a copy of only these files, so it cannot modify the replica or stop early at a gap. */
async function restoreByProgram(files: readonly ReplicaFile[], copy: string, context: BackupContext): Promise<void> {
  const program = findProgramPath('litestream', context.env);
  if (program === null)
    throw new InconclusiveError(
      'tool-missing',
      'Only the file names of this Litestream replica were checked. To restore it, install litestream 0.5 or later.',
    );
  const replica = join(dirname(copy), 'replica');
  for (const { path, level = '0' } of files) {
    context.signal.throwIfAborted();
    await mkdir(join(replica, 'ltx', level), { recursive: true });
    await copyFile(path, join(replica, 'ltx', level, basename(path)));
  }
  context.progress('restoring the replica');
  const argv = [program, 'restore', '-o', copy, pathToFileURL(replica).href];
  const outcome = await runProgram(context, { argv, cwd: replica });
  await rm(replica, { recursive: true });
  if (outcome.ok) return;
  if (/checksum|\bEOF\b|lz4|invalid (?:ltx|page|size)|corrupt/iu.test(`${outcome.stderr.text}${outcome.stdout.text}`))
    throw new RestoreFailed(`Litestream found a corrupt file: ${lastErrorLine(outcome)}`);
  throw new InconclusiveError(
    'unsupported',
    `${program} failed to restore the replica: ${lastErrorLine(outcome)}. Check that it is not older than the Litestream version that wrote the replica.`,
  );
}
