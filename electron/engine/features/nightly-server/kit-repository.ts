/** The restic repository of the published kits. Anyone with its password can write to it, so nothing in it is trusted. */
import { FaultError } from '../../backups/core/fault.ts';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { saysDiskFull } from '../../backups/core/laptop-faults.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { lastErrorLine } from '../../backups/core/run-program.ts';
import { BACKUP_SECRET, type BackupSpec } from '../../backups/core/spec.ts';
import { type Repository, withRestic } from '../../backups/formats/restic/repository.ts';
import { outputOf } from '../../backups/formats/restic/restic-errors.ts';
import { supplyLogin } from '../../backups/sources/repository/repository-login.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { parseVerifier } from '../../base/signed-note/note.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';
import { withTestContext } from '../../checks/restore-test/test-context.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { NightlyServer } from '../../runbooks/kit/nightly-server-events.ts';
import type { RepositoryAccess } from '../kit/repository-access.ts';

/** Reading is done without a lock, and writing with one. */
const WITH_LOCK = '--no-lock=false';
const KEEP = ['--keep-within=3d', '--keep-daily=14', '--keep-weekly=8', '--keep-monthly=12'];
const MAX_OUTPUT_BYTES = 32 * 1024 * 1024;
const FILES_PER_CALL = 500;
const STORE_FULL = /\b507\b|insufficient storage|quota/iu;

export const CHECK_WRITERS = 'Check the nightly server, and who else can write to the repository.';
const CHECK_STORE = 'Check the store and its login, then try again.';

const Snapshots = z.array(
  z.object({ id: z.string().regex(/^[0-9a-f]{64}$/u), time: z.string(), tags: z.array(z.string()).nullish() }),
);
const Summary = z.object({ message_type: z.literal('summary'), data_added: z.number() });

/** `number` and `at` are only what the uploader has claimed. */
export interface UploadedKit {
  id: string;
  number: number;
  at: number;
}

export class KitRepository {
  readonly #restic: Repository;
  /** A repository can also have the kits of an earlier server. */
  readonly #tag: string;

  constructor(restic: Repository, vkey: string) {
    this.#restic = restic;
    this.#tag = `kit-${parseVerifier(vkey).keyId}-`;
  }

  /** An existing repository is kept if it has this password. */
  async create(): Promise<void> {
    const created = await this.#call('init');
    if (created.ok || (await this.#call('cat', 'config')).ok) return;
    this.#require(created, 'could not be created');
  }

  /** Highest number first, and then the latest upload. */
  async list(): Promise<UploadedKit[]> {
    const snapshots = Snapshots.safeParse(parseJson(await this.#read('snapshots', '--json'))).data ?? [];
    const kits = snapshots.flatMap(({ id, time, tags }) => {
      const number = Number(tags?.find((tag) => tag.startsWith(this.#tag))?.slice(this.#tag.length));
      return Number.isSafeInteger(number) ? { id, number, at: Date.parse(time) } : [];
    });
    return kits.toSorted((a, b) => b.number - a.number || b.at - a.at);
  }

  readText({ id }: UploadedKit, path: string): Promise<string> {
    return this.#read('dump', id, `/${path}`);
  }

  /** Restores everything except the folder `large`, of which it only takes the files in `wanted`. */
  async download({ id }: UploadedKit, target: string, large: string, wanted: readonly string[]): Promise<void> {
    const restore = async (...filters: string[]): Promise<void> =>
      this.#require(await this.#call('restore', id, '--target', target, ...filters), 'could not be read');
    await restore(`--exclude=/${large}*`);
    for (let start = 0; start < wanted.length; start += FILES_PER_CALL)
      await restore(...wanted.slice(start, start + FILES_PER_CALL).map((path) => `--include=/${path}`));
  }

  /** restic writes the snapshot last, so an interrupted upload adds no kit. @returns The number of new bytes. */
  async upload(kit: string, number: number): Promise<number> {
    const outcome = await this.#restic.callIn(
      kit,
      WITH_LOCK,
      'backup',
      '--json',
      '--quiet',
      '--tag',
      `${this.#tag}${number}`,
      '.',
    );
    this.#require(outcome, 'could not be written');
    return (
      outcome.stdout.text.split('\n').flatMap((line) => Summary.safeParse(parseJson(line)).data ?? [])[0]?.data_added ??
      0
    );
  }

  /** It uploads nothing. A failure is ignored, because an append-only store refuses this. */
  async removeOld(): Promise<void> {
    await this.#call(WITH_LOCK, 'unlock');
    await this.#call(WITH_LOCK, 'forget', '--group-by=', ...KEEP, '--prune', '--max-repack-size=0');
  }

  #call(...args: string[]): Promise<ToolOutcome> {
    return this.#restic.call(this.#restic.context, ...args);
  }

  async #read(...args: string[]): Promise<string> {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of this.#restic.print(this.#restic.context, ...args)) {
      size += chunk.length;
      if (size > MAX_OUTPUT_BYTES)
        throw new EngineError('refused', 'Its list of files is too large.', { hint: CHECK_WRITERS });
      chunks.push(chunk);
    }
    return Buffer.concat(chunks).toString('utf8');
  }

  #require(outcome: ToolOutcome, failure: string): void {
    if (outcome.ok) return;
    const { at } = this.#restic.spec;
    const text = outputOf(outcome);
    if (!saysDiskFull(text) && !STORE_FULL.test(text))
      throw new EngineError('bad', `The kit repository ${at} ${failure}: ${lastErrorLine(outcome)}.`, {
        hint: CHECK_STORE,
      });
    throw new EngineError('disk', `The kit repository ${at} ${failure}, because a disk is full.`, {
      hint: 'Free up space.',
    });
  }
}

interface Opening extends Pick<NightlyServer, 'repository' | 'vkey'> {
  access: RepositoryAccess;
  signal: AbortSignal;
  mayBeMissing?: boolean;
}

/** @throws EngineError `bad` if the store cannot be reached or read */
export async function withKitRepository<Result>(
  folder: DataFolder,
  { repository: at, vkey, access, signal, mayBeMissing }: Opening,
  work: (repository: KitRepository) => Promise<Result>,
): Promise<Result> {
  const { clock, nodePath, env } = folder.options;
  const { runTool, dataDir, credentials: keychain } = folder;
  const spec: BackupSpec = {
    kind: 'backup',
    engine: 'restic',
    level: 'restored',
    at,
    cipher: { secret: BACKUP_SECRET },
  };
  supplyLogin(keychain, at, access.login);
  try {
    const outcome = await withTestContext(
      { clock, runTool, dataDir, nodePath, env, keychain },
      { at },
      { passphrase: access.password, signal },
      (context) =>
        withRestic(spec, context, async (restic) => ({ result: await work(new KitRepository(restic, vkey)) }), {
          mayBeMissing,
        }),
    );
    if ('result' in outcome) return outcome.result;
    throw new EngineError('bad', outcome.summary, { hint: CHECK_STORE });
  } catch (thrown) {
    if (thrown instanceof InconclusiveError) throw new EngineError('bad', thrown.message, { hint: CHECK_STORE });
    throw thrown instanceof FaultError
      ? new EngineError('bad', `The kit repository ${at} cannot be read: ${thrown.message}.`, { hint: CHECK_STORE })
      : thrown;
  }
}
