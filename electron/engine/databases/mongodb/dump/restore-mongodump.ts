/** Restores a dump into a temporary MongoDB server with mongorestore, including indexes, views and time series. */
import { basename } from 'node:path';
import { z } from 'zod';
import { isFolder, listFiles, namesInFolder } from '../../../base/files/file-access.ts';
import { MONGORESTORE_OPTIONS as OPTIONS, mongoErrorMessage } from '../clients.ts';
import type { RestoreOptions } from '../../../backups/formats/format.ts';
import { diskFull, saysDiskFull } from '../../../backups/core/laptop-faults.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { mongoCommands } from '../server/mongo-command.ts';
import { queryMongo } from '../server/mongo-query.ts';
import { startTempMongoDb } from '../server/temp-mongodb.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';
import { restoreOnMatchingServer } from '../../../backups/contents/matching-server.ts';
import { requireMatch, type ServerChoice } from '../../../backups/contents/server-choice.ts';
import { SentStream } from '../../../base/tool/sent-stream.ts';
import type { InspectedRestore } from '../../../backups/core/inspection.ts';
import { findOplogIn } from './oplog.ts';
import type { DumpPass } from '../../../backups/formats/dump-pass.ts';

/** Returns the release series, such as "7.0" for "7.0.14". */
export const mongoSeries = (version: string | null): string | null => /^\d+\.\d+/u.exec(version ?? '')?.[0] ?? null;

type FolderOrArchive = string | { open(): Promise<DumpPass>; hasOplog: boolean };

const REPLAY = '--oplogReplay';

export function restoreMongodump(
  dump: FolderOrArchive,
  context: BackupContext,
  options: RestoreOptions,
): Promise<InspectedRestore> {
  return restoreOnMatchingServer(context, { family: 'mongodb', series: options.dumpedFrom?.series }, (choice) =>
    restoreOn(choice, dump, context, options),
  );
}

async function restoreOn(
  choice: ServerChoice,
  dump: FolderOrArchive,
  context: BackupContext,
  { dumpedFrom }: RestoreOptions,
): Promise<InspectedRestore> {
  context.progress('starting a temporary server');
  const scratch = await startTempMongoDb(context, typeof dump === 'string' ? dump : null, choice.image);
  let stream: SentStream | null = null;
  try {
    const command = mongoCommands(scratch.socket, context.signal);
    const series = mongoSeries(
      z.object({ version: z.string() }).parse(await command('admin', { buildInfo: 1 })).version,
    );
    requireMatch(choice, (dumpedFrom?.series ?? series) === series);
    context.progress('restoring into a temporary server');
    const pass = typeof dump === 'string' ? null : await dump.open();
    const replay = typeof dump !== 'string' && dump.hasOplog ? [REPLAY] : [];
    stream = pass && new SentStream(pass.data);
    const { ok, stderr } = await (stream === null
      ? scratch.mongorestore(folderOptions(scratch.dumpFolder ?? ''))
      : scratch.mongorestore([...OPTIONS, ...replay, '--archive'], { stdin: { stream } }));
    if (!ok && saysDiskFull(scratch.log())) throw diskFull();
    if (!ok) throw explainFailure(stderr.text, series, dumpedFrom?.series ?? null);
    // mongorestore skips unexpected files and still exits with 0.
    if (/\s0 document\(s\) restored|don't know what to do with file .*\.bson\b/u.test(stderr.text))
      throw new InconclusiveError(
        'unsupported',
        'mongorestore skipped some documents. Specify the folder exactly as mongodump wrote it, with either all files gzipped or none.',
      );
    await stream?.drain();
    return {
      ...(pass === null ? {} : { inspection: pass.inspection() }),
      query: (question) => queryMongo(command, question),
      stop: scratch.stop,
      isIsolated: scratch.isIsolated,
      detail: `into a temporary MongoDB ${series} server`,
    };
  } catch (thrown) {
    stream?.close();
    await scratch.stop();
    throw thrown;
  }
}

/** Returns the database name if the directory holds a single database, or null if it is the root of a dump. */
export function soleDatabaseOf(path: string): string | null {
  const isOneDatabase = namesInFolder(path).some((name) => /\.metadata\.json(?:\.gz)?$/u.test(name));
  return isOneDatabase ? basename(path).replace(/[\s."$]/gu, '_') : null;
}

export function folderOptions(path: string): string[] {
  const database = soleDatabaseOf(path);
  return [
    ...OPTIONS,
    `--dir=${path}`,
    ...(isFolder(path) && listFiles(path).some((file) => file.path.endsWith('.bson.gz')) ? ['--gzip'] : []),
    ...(database === null ? [] : [`--db=${database}`]),
    ...(database === null && findOplogIn(path) !== undefined ? [REPLAY] : []),
  ];
}

/** Only a duplicate key error indicates a bad dump regardless of the server version. */
function explainFailure(printed: string, laptop: string | null, dump: string | null): Error {
  const why = mongoErrorMessage(printed);
  const duplicate = /E11000 .*?(?= dup key|$)/u.exec(why)?.[0];
  if (duplicate !== undefined) return new RestoreFailed(`MongoDB rejected the dump: ${duplicate}`);
  const advice =
    dump === null || dump === laptop ? 'Try mongorestore on a test server' : `Install MongoDB ${dump} and try again`;
  return new InconclusiveError('refused', `mongorestore failed on MongoDB ${laptop}: ${why.slice(0, 250)}. ${advice}.`);
}
