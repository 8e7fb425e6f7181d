/**
 * A dump that the target's own restic or Borg restores, and that is loaded there. This laptop inspects its outline like
 * any other dump, and tells the target which sessions to run.
 */
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isStorableName } from '../../base/platform/paths.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import { HELD_MARK, type LoadPhases, measureWithRows } from '../../backups/core/held-rows.ts';
import type { FilesOnTarget, RepositorySource, TargetPolicy } from '../../backups/core/repository-source.ts';
import { filesInFolder, type RestoredFile } from '../../backups/core/restored-files.ts';
import type { OwnedDump } from '../../backups/formats/dump-pass.ts';
import type { WantedPaths } from '../judge/judge-demands.ts';
import { type FileOnTarget, restoreFileOnTarget } from '../../backups/target-restore/restore-file.ts';
import { TargetUnable } from '../../backups/target-restore/target-commands.ts';
import { type DumpOnHost, readOutline } from './read-outline.ts';
import { type DumpSelector, selectDump } from './select-dump.ts';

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

  /** Returns null if the dump must be streamed. */
  readonly restore = async (source: RepositorySource): Promise<FilesOnTarget | null> => {
    try {
      return await this.#restoreAndOutline(source);
    } catch (thrown) {
      this.#context.signal.throwIfAborted();
      if (!(thrown instanceof TargetUnable)) throw thrown;
      await this.giveUp(thrown.message);
      return null;
    }
  };

  async #restoreAndOutline(source: RepositorySource): Promise<FilesOnTarget> {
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
  }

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

  /** @param reason A clause. */
  async giveUp(reason: string): Promise<void> {
    const { progress, redactor } = this.#context;
    progress(
      `reading the dump through this laptop, because the target cannot load it itself: ${redactor.text(reason)}`,
    );
    await this.release();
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
