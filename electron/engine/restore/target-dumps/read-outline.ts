/** Fetches the outline of a dump that is on the target. See `core/held-rows.ts`. */
import { gunzipSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ReceiverCommand } from '../../backups/core/data-receiver.ts';
import { HELD_MARK } from '../../backups/core/held-rows.ts';
import { ACCOUNT_TABLES } from '../../databases/mysql/dump/dump-logins.ts';
import { outlineArchive } from '../../databases/postgres/dump/read-archive.ts';
import { TargetUnable } from '../../backups/target-restore/target-commands.ts';

const OUTLINE = scriptFile(new URL('./outline.sh', import.meta.url));
const OUTLINE_DUMP = scriptFile(new URL('./outline-dump.pl', import.meta.url));
/** This laptop holds an outline in memory. */
const MAX_OUTLINE_BYTES = 64 * 1024 ** 2;
/** The length of an archive's table of contents only shows when it is parsed. */
const ARCHIVE_STARTS = [128 * 1024, 2 * 1024 ** 2, MAX_OUTLINE_BYTES];
const PACKERS = new Map<string, (plain: Buffer) => Buffer>([
  ['Packer: none', (plain) => plain],
  ['Packer: gzip', (plain) => gzipSync(plain, { level: 1 })],
  ['Packer: zstd', (plain) => zstdCompressSync(plain)],
]);

export interface DumpOnHost {
  path: string;
  server: 'postgres' | 'mysql';
  run(command: ReceiverCommand): Promise<void>;
}

/**
 * The outline is compressed like the dump, so that it is recognised and described as the same kind of file.
 * @throws TargetUnable
 */
export async function readOutline(dump: DumpOnHost): Promise<Buffer> {
  for (const startBytes of ARCHIVE_STARTS) {
    const { text, pack } = await fetchOutline(dump, startBytes);
    const outline = text.toString('latin1', 0, 5) === 'PGDMP' ? await outlineArchive(text) : text;
    if (outline !== null) return pack(outline);
    if (text.length < startBytes) break;
  }
  throw new TargetUnable("the dump's table of contents could not be read");
}

async function fetchOutline(dump: DumpOnHost, startBytes: number) {
  const chunks: Buffer[] = [];
  const limits = [String(MAX_OUTLINE_BYTES), String(startBytes)];
  await dump.run({
    title: "Read the dump's statements, without its rows",
    script: OUTLINE,
    args: [dump.path, OUTLINE_DUMP, dump.server, HELD_MARK, ...limits, ...ACCOUNT_TABLES],
    onOutput: (bytes) => void chunks.push(Buffer.from(bytes)),
  });
  const output = Buffer.concat(chunks);
  const end = output.indexOf('\n');
  const firstLine = output.toString('utf8', 0, end);
  const pack = PACKERS.get(firstLine);
  if (pack === undefined) throw new TargetUnable(firstLine.replace(/^Unable: /u, ''));
  // The placeholders are not part of the target's limit.
  return { pack, text: gunzipSync(output.subarray(end + 1), { maxOutputLength: 4 * MAX_OUTLINE_BYTES }) };
}
