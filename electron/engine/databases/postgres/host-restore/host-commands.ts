/** Runs this folder's scripts on the database host. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import type { DataReceiver, ReceiverCommand, StageFacts } from '../../../backups/core/data-receiver.ts';
import type { TargetPolicy } from '../../../backups/core/repository-source.ts';
import { type Printed, readPrinted, STOP_WORK } from '../../../backups/target-restore/target-commands.ts';

const ENTER = scriptFile(new URL('./enter.sh', import.meta.url));
const COMMON = scriptFile(new URL('./common.sh', import.meta.url));
const SWAP = scriptFile(new URL('./swap.sh', import.meta.url));
const PROBE = "query postgres -c '' 2> /dev/null";
export const REPLACE_FILES = scriptFile(new URL('./replace-files.sh', import.meta.url));

/** The packaged PostgreSQL server of a rebuilt whole server, which has production's programs, libraries and locales. */
export interface DatabaseHost {
  policy: TargetPolicy;
  /** The same for all steps that restore into this server, also after a resume. */
  name: string;
  unit: string;
  port: number;
  /** Says who else has databases on the server, so that this backup does not own its data directory. */
  otherOwner: string | null;
  /** The facts of another step that has restored this server physically. */
  earlierFacts: StageFacts | undefined;
}

export const withCommonPart = (script: string): string => `${STOP_WORK}\n${COMMON}\n${script}`;

export class HostCommands {
  readonly #receiver: DataReceiver;
  readonly #host: DatabaseHost;

  constructor(receiver: DataReceiver, host: DatabaseHost) {
    this.#receiver = receiver;
    this.#host = host;
  }

  /**
   * Runs a script as the server's account.
   * @throws TargetUnable if it reports an obstacle
   */
  async ask(command: ReceiverCommand, onBytes?: (done: number) => void): Promise<Printed> {
    const printed = await readPrinted((onOutput) => this.#run('run_script "$@"', { ...command, onOutput }), onBytes);
    const work = printed('Work');
    if (work !== undefined) await this.#receiver.noteWorkFolder?.(work);
    return printed;
  }

  /**
   * @param request What later steps recognise this restore by.
   * @returns the folder with the previous files, unless the server was empty
   */
  async swap(request: string): Promise<string | undefined> {
    const title = 'Stop the server, swap in the restored data directory and start the server';
    const command = { title, script: REPLACE_FILES, args: [this.#host.unit, withCommonPart(PROBE), request] };
    const printed = await readPrinted((onOutput) => this.#run(SWAP, { ...command, onOutput }));
    return printed('Kept');
  }

  async removeWork(): Promise<void> {
    await this.ask({ title: 'Remove what the target has restored', script: 'lock; remove_work', args: [] });
  }

  async #run(asRoot: string, { script, args, ...command }: ReceiverCommand): Promise<void> {
    if (this.#receiver.run === undefined) throw new Error('a database host has no shell');
    const { name, port } = this.#host;
    const common = [name, String(port), withCommonPart(script)];
    await this.#receiver.run({ ...command, script: `${ENTER}\n${asRoot}`, args: [...common, ...args] });
  }
}
