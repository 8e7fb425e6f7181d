/** Read-only access to backups on an SFTP server or another remote, through rclone. */
import { writeFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { z } from 'zod';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import type { BackupContext } from '../../core/context.ts';
import { findErrorLine, runProgram } from '../../core/run-program.ts';
import { isPattern } from '../../names/series.ts';
import { ANY_DEPTH, type CheckScope, type ListedFile, NO_BACKUPS, DEEPEST } from '../location.ts';
import { readRemoteAddress } from './remote-address.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { readResuming } from '../read-resuming.ts';
import { changedWhileRead } from '../stored-file.ts';
import type { FolderTree, RemoteFiles } from '../stored-folder.ts';

const Entry = z.object({ Path: z.string(), Size: z.int(), ModTime: z.string(), IsDir: z.boolean() });
const LISTING_BYTES = 256 * 1024 * 1024;
/** rclone's defaults: the size of a read request, and how many are under way at once. */
const SFTP_REQUEST_BYTES = 32_768;
const SFTP_REQUESTS = 64;
/** rclone exit codes for "directory not found" and "file not found". */
const NOT_THERE = [3, 4];

export class RemoteLocation implements RemoteFiles {
  readonly isLocal = false;
  readonly #credentials: string | undefined;
  readonly #context: BackupContext;
  readonly #program: string;

  constructor(credentials: string | undefined, context: BackupContext) {
    const program = findProgramPath('rclone', context.env);
    if (program === null)
      throw new InconclusiveError(
        'tool-missing',
        "Reading a backup over SFTP or from another remote requires rclone. Install it, or add it to the kit's toolbox.",
      );
    this.#credentials = credentials;
    this.#context = context;
    this.#program = program;
  }

  /** A check only reads the levels that its format has, so deeper folders are no omission. */
  async list(address: string, scope?: CheckScope): Promise<ListedFile[]> {
    const listed = await this.#listLevels(address, scope?.depth ?? DEEPEST);
    return scope === undefined ? listed : listed.filter(({ closed }) => closed === undefined);
  }

  listAllLevels(address: string): Promise<ListedFile[]> {
    return this.#listLevels(address, ANY_DEPTH);
  }

  async #listLevels(address: string, depth: number): Promise<ListedFile[]> {
    const at = address.replace(/\/+$/u, '');
    if (isPattern(at)) {
      const base = posix.dirname(at.replace(/[*?[{].*$/su, '*'));
      const pattern = at.slice(base.length + 1);
      return (await this.#below(base, depth + pattern.split('/').length)).filter((file) =>
        [pattern, `${pattern}/**`].some((one) => posix.matchesGlob(file.at.slice(base.length + 1), one)),
      );
    }
    const entry = await this.#stat(at);
    if (entry === null) return [];
    return entry.IsDir ? this.#below(at, depth) : [toPlaced(at, entry)];
  }

  /** Unlike `list`, includes hidden files and empty folders. Both lists are sorted by name. */
  async listTree(at: string): Promise<FolderTree> {
    const answer = await this.#run('lsjson', at, ['-R', '--no-mimetype']);
    if (answer === null) throw changedWhileRead(at);
    const entries = z.array(Entry).parse(JSON.parse(answer));
    entries.sort((a, b) => (a.Path < b.Path ? -1 : 1));
    if (entries.some(({ Path }) => Path.split(/[/\\]/u).includes('..')))
      throw new InconclusiveError('refused', `A file name in ${at} points outside the folder.`);
    const select = (isFolder: boolean) =>
      entries
        .filter(({ IsDir }) => IsDir === isFolder)
        .map((entry) => ({ ...toPlaced(`${at}/${entry.Path}`, entry), name: entry.Path }));
    return { files: select(false), folders: select(true) };
  }

  async neighbours(at: string): Promise<string[]> {
    const folder = posix.dirname(at);
    const names = await this.#run('lsf', folder, ['--dir-slash=false']);
    return (names ?? '').split('\n').flatMap((name) => (name === '' ? [] : [`${folder}/${name}`]));
  }

  async copyBeginning(at: string, bytes: number, to: string): Promise<void> {
    // Over SFTP, rclone otherwise reads 2 MB beyond the end. Old versions ignore the variable, but refuse its option.
    const requests = Math.min(Math.ceil(bytes / SFTP_REQUEST_BYTES / 4), SFTP_REQUESTS);
    const beginning = this.#cat(at, [`--head=${bytes}`], { RCLONE_SFTP_CONCURRENCY: String(Math.max(requests, 1)) });
    await writeFile(to, beginning, { mode: 0o600 });
  }

  /**
   * A remote has no versions, so the file's size and time are compared with the listing after each transfer.
   * @param isRepeated Also compares them first, because a later pass may stop before the end.
   */
  async *read(file: ListedFile, isRepeated: boolean): AsyncGenerator<Buffer> {
    const { at, size } = file;
    if (size < 0) throw new InconclusiveError('unsupported', `The remote does not report the size of ${at}.`);
    const readFrom = (offset: number) => this.#readFrom(file, offset, isRepeated || offset > 0);
    yield* readResuming({ at, start: 0, end: size, readFrom }, this.#context);
  }

  async *#readFrom(file: ListedFile, offset: number, comparesFirst: boolean): AsyncGenerator<Buffer> {
    if (comparesFirst) await this.#requireUnchanged(file);
    if (offset < file.size) yield* this.#cat(file.at, [`--offset=${offset}`, `--count=${file.size - offset}`]);
    await this.#requireUnchanged(file);
  }

  async #requireUnchanged(file: ListedFile): Promise<void> {
    const entry = await this.#stat(file.at);
    if (entry === null || !isSameFile(toPlaced(file.at, entry), file)) throw changedWhileRead(file.at);
  }

  async #stat(at: string): Promise<z.infer<typeof Entry> | null> {
    const answer = await this.#run('lsjson', at, ['--stat', '--no-mimetype']);
    return answer === null ? null : Entry.parse(JSON.parse(answer));
  }

  async *#cat(at: string, options: readonly string[], settings: Record<string, string> = {}): AsyncGenerator<Buffer> {
    const { target, env } = readRemoteAddress(at, this.#credentials, this.#context);
    const run = { cwd: this.#context.scratchDir, env: { ...env, ...settings }, host: this.#context };
    const end = yield* pipeThroughProgram({ next: async () => null }, this.#program, ['cat', ...options, target], run);
    if (NOT_THERE.includes(end.exitCode ?? 0)) throw changedWhileRead(at);
    if (end.exitCode !== 0) throw explain(end.words);
  }

  /**
   * Preserves modification times.
   * @param names The files to copy. Defaults to everything in the directory.
   */
  async copyFolder(at: string, to: string, names?: readonly string[]): Promise<void> {
    const only = names === undefined ? ['--create-empty-src-dirs'] : ['--files-from-raw=-'];
    if ((await this.#run('copy', at, [to, ...only], names?.join('\n'))) === null)
      throw new InconclusiveError('changed', `${at} changed during the download. Try again.`);
  }

  async #below(folder: string, depth: number): Promise<ListedFile[]> {
    const answer = await this.#run('lsjson', folder, ['-R', `--max-depth=${depth}`, '--no-mimetype']);
    return z
      .array(Entry)
      .parse(JSON.parse(answer ?? '[]'))
      .filter(({ Path }) => !Path.split('/').some((name) => NO_BACKUPS.test(name)))
      .filter(({ Path, IsDir }) => !IsDir || Path.split('/').length === depth)
      .map((entry) => {
        const listed = toPlaced(`${folder}/${entry.Path}`, entry);
        return entry.IsDir ? { ...listed, size: 0, closed: 'too-deep' } : listed;
      });
  }

  /** Returns stdout, or null if the path does not exist. */
  async #run(command: string, at: string, args: readonly string[], input = ''): Promise<string | null> {
    const { target, env } = readRemoteAddress(at, this.#credentials, this.#context);
    const outcome = await runProgram(this.#context, {
      argv: [this.#program, command, target, ...args],
      cwd: this.#context.scratchDir,
      env,
      stdin: { bytes: Buffer.from(input) },
      keepBytes: LISTING_BYTES,
    });
    if (outcome.stdout.truncated)
      throw new InconclusiveError('refused', `${at} contains too many files. Specify the backup's own folder.`);
    if (outcome.ok) return outcome.stdout.text;
    if (NOT_THERE.includes(outcome.stages[0]?.exitCode ?? 0)) return null;
    throw explain(outcome.stderr.text);
  }
}

/** Some remotes list a file with a more precise time than they report for it alone. */
export function isSameFile(one: Omit<ListedFile, 'at'>, other: ListedFile): boolean {
  return one.size === other.size && Math.abs(one.mtimeMs - other.mtimeMs) < 1000;
}

function toPlaced(at: string, { Size, ModTime }: z.infer<typeof Entry>): ListedFile {
  return { at, size: Size, mtimeMs: Date.parse(ModTime) || 0 };
}

/** An rclone error does not indicate a bad backup, so it is always inconclusive. */
function explain(log: string): InconclusiveError {
  if (/knownhosts|known_hosts/u.test(log))
    return new InconclusiveError(
      'denied',
      "The server's host key is not in ~/.ssh/known_hosts or has changed. Verify the fingerprints, then add all host keys with ssh-keyscan.",
    );
  if (/unable to authenticate|ssh.agent|private key/iu.test(log))
    return new InconclusiveError(
      'credentials',
      'The server did not accept any SSH key from this laptop. Specify a key without a passphrase with --credentials, or load the key into ssh-agent.',
    );
  const line = findErrorLine(log)?.replace(/^[\d/: ]+/u, '') ?? 'no error message';
  return new InconclusiveError('unreachable', `rclone cannot read the backup: ${line}.`);
}
