/**
 * A dump that the target's own restic or Borg restores, and that is loaded there. This laptop inspects its outline like
 * any other dump, and tells the target which sessions to run.
 */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { isStorableName } from '../../base/platform/paths.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DataReceiver, ReceiverCommand } from '../../backups/core/data-receiver.ts';
import { HELD_MARK, type LoadPhases, measureWithRows } from '../../backups/core/held-rows.ts';
import type {
  FetchedFiles,
  RepositorySource,
  TargetPolicy,
  ListedEntry,
} from '../../backups/core/repository-source.ts';
import { filesInFolder, type RestoredFile } from '../../backups/core/restored-files.ts';
import type { OwnedDump } from '../../backups/formats/dump-pass.ts';
import type { WantedPaths } from '../judge/judge-demands.ts';
import { type FileOnTarget, restoreFileOnTarget } from '../../backups/target-restore/restore-file.ts';
import { TargetUnable } from '../../backups/target-restore/target-commands.ts';
import { ACCOUNT_TABLES } from '../../databases/mysql/dump/dump-logins.ts';
import { outlineArchive } from '../../databases/postgres/dump/read-archive.ts';
import { isChecksumFile } from '../../backups/core/sums-beside.ts';
import { NOT_LITERAL } from '../../backups/formats/plan-extraction.ts';
import { kindOfExtension } from '../../backups/names/extensions.ts';
import { UNNAMED_DUMP } from '../../backups/names/part-names.ts';
import { pathPattern } from '../../backups/names/selection.ts';
import { dateParts } from '../../detection/parts/date-parts.ts';
import { preferDatabase, withoutCopies } from '../../detection/parts/select-parts.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';

const FEED = scriptFile(new URL('./feed.sh', import.meta.url));
const FEED_SESSIONS = scriptFile(new URL('./feed-sessions.pl', import.meta.url));
const PROGRESS = new RegExp(`^${HELD_MARK} (\\d+)$`, 'gmu');

export interface TargetDumpRequest extends DumpSelector, Pick<DumpOnHost, 'server'> {
  policy: TargetPolicy;
  receiver: DataReceiver;
  wanted: WantedPaths;
}

export class TargetDump {
  /** `outlined` means that this laptop is reading the outline in place of the dump. */
  state: 'unused' | 'outlined' | 'loading' | 'loaded' = 'unused';
  readonly #request: TargetDumpRequest;
  readonly #context: BackupContext;
  #file: FileOnTarget | null = null;

  constructor(request: TargetDumpRequest, context: BackupContext) {
    this.#request = request;
    this.#context = context;
  }

  /** @throws TargetUnable */
  readonly restore = async (source: RepositorySource): Promise<FetchedFiles> => {
    const { receiver, server, wanted } = this.#request;
    const run = receiver.run?.bind(receiver);
    if (run === undefined) throw new TargetUnable('it has no shell');
    const dump = selectDump(source.entries, this.#request);
    if (!isStorableName(dump.name)) throw new TargetUnable("this laptop cannot store the dump's name");
    this.#file = await restoreFileOnTarget(source, dump.name, this.#request, this.#context);
    this.#context.progress('inspecting the dump on the target');
    const folder = this.#store(dump, await readOutline({ path: this.#file.path, server, run }));
    if (wanted.missing.length > 0) wanted.see(source.entries.filter(({ type }) => type === 'file'));
    this.state = 'outlined';
    const note = `The target restored the dump with ${source.program}. This laptop inspected its statements, but did not receive its rows.`;
    return { files: filesInFolder(folder), describe: () => note };
  };

  #store({ name, mtimeMs }: RestoredFile, outline: Buffer): string {
    const folder = createTemporaryFolder(this.#context.scratchDir);
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, outline, { mode: 0o600 });
    utimesSync(path, mtimeMs / 1000, mtimeMs / 1000);
    return folder;
  }

  /**
   * @param phases Empty for an archive, which the client reads itself.
   * @param explain See `SentData`.
   */
  async load(form: OwnedDump['form'], phases: LoadPhases, explain: (printed: string) => Promise<void>): Promise<void> {
    if (this.#file === null) throw new Error('the dump is not on the target');
    const total = phases.flat().reduce((sum, session) => sum + measureWithRows(session), 0);
    let done = 0;
    const onOutput = (bytes: Uint8Array): void => {
      for (const [, count] of Buffer.from(bytes).toString('latin1').matchAll(PROGRESS)) done += Number(count);
      if (total > 0) this.#context.progress('loading the dump on the target', done, total, 'bytes');
    };
    const feeder = { script: FEED, args: [this.#file.path, form, FEED_SESSIONS, HELD_MARK], onOutput };
    this.#context.progress('loading the dump on the target');
    this.state = 'loading';
    await this.#request.receiver.send({ stream: frameSessions(phases), feeder, explain });
    this.state = 'loaded';
  }

  async release(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    await file?.release();
  }
}

/** See `feed-sessions.pl`. */
async function* frameSessions(phases: LoadPhases): AsyncGenerator<Buffer> {
  for (const [phase, sessions] of phases.entries())
    for (const session of sessions) yield* [Buffer.from(`${phase} ${session.length}\n`), session];
  yield Buffer.from('end\n');
}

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

interface DumpOnHost {
  path: string;
  server: 'postgres' | 'mysql';
  run(command: ReceiverCommand): Promise<void>;
}

/**
 * Fetches the outline of a dump that is on the target. See `core/held-rows.ts`. The outline is compressed like the
 * dump, so that it is recognised and described as the same kind of file.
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

/** A larger selection is a folder of other files. */
const MAX_CANDIDATES = 1000;
const AS_DUMP = { named: 'dump', sniffed: 'dump', mayBeUnused: false } as const;

interface DumpSelector {
  only: string | null;
  database: string | undefined;
}

const isNamedAsDump = ({ name }: RestoredFile): boolean => kindOfExtension(name) === 'dump' || UNNAMED_DUMP.test(name);

/**
 * Finds the one dump that a step names in a repository's listing.
 * @throws TargetUnable unless the names alone tell which file the step restores
 */
export function selectDump(entries: Iterable<ListedEntry>, { only, database }: DumpSelector): RestoredFile {
  const list = listCandidates(entries, only);
  const candidates = list.map((file) => ({ ...file, ...AS_DUMP, at: file.name }));
  const latest = dateParts(candidates, { list }).filter(({ rank }) => rank === 0);
  const [dump, other] = preferDatabase(withoutCopies(latest), database);
  if (dump === undefined || other !== undefined || !list.every(isNamedAsDump) || NOT_LITERAL.test(dump.name))
    throw new TargetUnable('the step does not name one dump of the repository');
  const folder = parentOf(dump.name);
  for (const { name } of entries)
    if (name.startsWith(folder) && parentOf(name) === folder && isChecksumFile(name))
      throw new TargetUnable('only this laptop verifies the checksum files next to a dump');
  return { name: dump.name, size: dump.size, mtimeMs: dump.mtimeMs };
}

function listCandidates(entries: Iterable<ListedEntry>, only: string | null): RestoredFile[] {
  const pattern = only === null ? null : pathPattern(only);
  const list: RestoredFile[] = [];
  for (const { name, type, size, mtimeMs = 0 } of entries) {
    if (type !== 'file' || pattern?.test(name) === false) continue;
    if (list.push({ name, size, mtimeMs }) > MAX_CANDIDATES) return [];
  }
  return list.sort((a, b) => (a.name < b.name ? -1 : 1));
}
