/**
 * Notices another process that removes data from a repository. restic reads without a lock here, so a concurrent `prune`
 * or `forget` makes an intact repository look corrupt.
 */
import { isAbsolute, join } from 'node:path';
import { z } from 'zod';
import { isFile, namesInFolder } from '../../../base/files/file-access.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { BackupContext } from '../../core/context.ts';
import type { JointAnswers } from '../../core/joint-read.ts';
import { InconclusiveError, repositoryUnavailable } from '../../core/outcome.ts';
import { isStoreAway } from './restic-errors.ts';

const ExclusiveLock = z.object({ exclusive: z.literal(true), time: z.string(), hostname: z.string() });
/** restic renews its locks, and treats an older one as stale. */
const STALE_MS = 30 * 60_000;
const ID = /^[\da-f]{64}$/gmu;
const INDEXES: JointAnswers<string[] | null> = new WeakMap();
const RETRY = 'retrying after';
const LOOK_AGAIN_MS = 5_000;

/** A backup only adds files to these folders. A prune removes index files before it removes any pack. */
type WatchedFolder = 'index' | 'snapshots';
type Call = (host: BackupContext, ...args: string[]) => Promise<ToolOutcome>;

export interface WatchedCommand {
  /** Its signal also aborts the command if it retries a read that a prune has made impossible. */
  host: BackupContext;
  /** For a command that is not started with the host's `runTool`. */
  onErrorOutput: (text: string) => void;
  end: () => void;
}

export class PruneWatch {
  readonly #at: string;
  readonly #repository: string;
  readonly #call: Call;
  readonly #before = new Map<WatchedFolder, readonly string[]>();

  /** @param repository The address as restic takes it. */
  constructor(at: string, repository: string, call: Call) {
    this.#at = at;
    this.#repository = repository;
    this.#call = call;
  }

  /** Call this before restic loads the index. */
  async noteIndex(context: BackupContext): Promise<void> {
    const list = (): Promise<string[] | null> => this.#list('index', context);
    // An earlier step's list reveals the same prunes, and any since then.
    const joint = isAbsolute(this.#repository) ? undefined : context.joint;
    this.#before.set('index', (await (joint?.once(INDEXES, this.#at, list, (ids) => ids !== null) ?? list())) ?? []);
  }

  noteSnapshots(ids: readonly string[]): void {
    this.#before.set('snapshots', ids);
  }

  /**
   * Call this before a failure is blamed on the repository.
   * @throws InconclusiveError `locked` or `unreachable`
   */
  async requireUndisturbed(context: BackupContext): Promise<void> {
    await this.#requirePresent(context);
    await this.#requireNoExclusiveLock(context);
    await this.#requireNothingRemoved(context);
  }

  /** Before version 0.17, restic retries each missing pack for about a minute. */
  follow(context: BackupContext): WatchedCommand {
    const stopped = new AbortController();
    const signal = AbortSignal.any([context.signal, stopped.signal]);
    let nextLook = 0;
    const look = async (): Promise<void> => {
      nextLook = Infinity;
      // restic's retries may outlast a short outage of a remote store.
      if (isAbsolute(this.#repository)) await this.#requirePresent({ ...context, signal });
      await this.#requireNothingRemoved({ ...context, signal });
      nextLook = context.clock.uptime() + LOOK_AGAIN_MS;
    };
    const onErrorOutput = (text: string): void => {
      if (text.includes(RETRY) && context.clock.uptime() >= nextLook)
        look().catch((thrown: unknown) => stopped.abort(thrown));
    };
    const runTool: BackupContext['runTool'] = (request) =>
      context.runTool({ ...request, onOutput: (bytes) => onErrorOutput(Buffer.from(bytes).toString()) });
    return { host: { ...context, signal, runTool }, onErrorOutput, end: () => stopped.abort() };
  }

  /** If a disk is unmounted during a read, restic only reports missing packs. */
  async #requirePresent(context: BackupContext): Promise<void> {
    const isAway = isAbsolute(this.#repository)
      ? !isFile(join(this.#repository, 'config'))
      : await this.#call(context, 'cat', 'config').then(({ ok, stderr }) => !ok && isStoreAway(stderr.text));
    if (isAway) throw repositoryUnavailable(this.#at);
  }

  async #requireNothingRemoved(context: BackupContext): Promise<void> {
    for (const [folder, before] of this.#before) {
      const now = new Set((await this.#list(folder, context)) ?? before);
      if (before.some((id) => !now.has(id)))
        throw new InconclusiveError(
          'locked',
          `The repository ${this.#at} was pruned while it was being read. Try again when that job has finished.`,
        );
    }
  }

  async #requireNoExclusiveLock(context: BackupContext): Promise<void> {
    for (const id of (await this.#list('locks', context)) ?? []) {
      const { stdout } = await this.#call(context, 'cat', 'lock', id);
      const lock = ExclusiveLock.safeParse(parseJson(stdout.text)).data;
      if (lock === undefined) continue;
      if (Math.abs(context.clock.now() - Date.parse(lock.time)) < STALE_MS)
        throw new InconclusiveError(
          'locked',
          `The repository ${this.#at} is locked by ${lock.hostname}, which may be pruning it. Try again when that job has finished.`,
        );
    }
  }

  /** Returns null if restic cannot list the folder. */
  async #list(folder: WatchedFolder | 'locks', context: BackupContext): Promise<string[] | null> {
    // Each start of restic derives the key again.
    if (isAbsolute(this.#repository)) return namesInFolder(join(this.#repository, folder)).join('\n').match(ID) ?? [];
    const { ok, stdout } = await this.#call(context, 'list', folder);
    return ok ? (stdout.text.match(ID) ?? []) : null;
  }
}
