/** Reads the size that Borg 1.2 and later record in an archive's metadata, which precedes the items in its dump. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { BorgRunner } from './run-borg.ts';
import { lastTransaction } from './shadow-repository.ts';

const ITEMS = ',\n    "_items": [';
const Head = z.record(z.string(), z.unknown());
const Metadata = z.object({ size: z.int(), nfiles: z.int() });
/** A smaller archive is listed about as fast, and its listing has the exact size. */
const MIN_FILES = 10_000;
/** The index has at least this much for each chunk. */
const INDEX_BYTES = 40;

/** Returns null if the archive should be listed instead. The size includes the archive's own metadata. */
export async function readRecordedSize(
  print: BorgRunner['print'],
  repository: string,
  archive: string,
): Promise<number | null> {
  const index = statSync(join(repository, `index.${lastTransaction(repository)}`), { throwIfNoEntry: false });
  if ((index?.size ?? 0) < MIN_FILES * INDEX_BYTES) return null;
  // The listing reports whatever is wrong with the archive.
  const head = await readHead(print(['debug', 'dump-archive', archive, '-'])).catch(() => '');
  const metadata = Metadata.safeParse(Head.safeParse(parseJson(`${head}}`)).data?.['_meta']).data;
  return metadata === undefined || metadata.nfiles < MIN_FILES ? null : metadata.size;
}

async function readHead(dump: AsyncIterable<Buffer>): Promise<string> {
  let text = '';
  for await (const chunk of dump) {
    text += chunk.toString();
    if (text.includes(ITEMS)) break;
  }
  return text.split(ITEMS, 1)[0] ?? '';
}
