/** Runs this folder's scripts on a step's target. They share a private work folder there. */
import { Readable } from 'node:stream';
import { gunzipSync, gzipSync } from 'node:zlib';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DataReceiver, ReceiverCommand } from '../core/data-receiver.ts';
import { bytesOfName } from '../transfer/exact-names.ts';

const COMMON = scriptFile(new URL('./common.sh', import.meta.url));
const DISCARD_WORK = scriptFile(new URL('./discard-work.sh', import.meta.url));
export const STOP_WORK = scriptFile(new URL('./stop-work.sh', import.meta.url));
const REMOVE = scriptFile(new URL('./remove.sh', import.meta.url));
export const MATCHES_PACKAGE = scriptFile(new URL('./matches-package.sh', import.meta.url));
const RUN_PERL = '{ cd "$work/ready" && gzip -d | perl -e "$1"; } | gzip -1';
const REMOVAL = 'Remove what the target has restored';
const SUCCESS = 'y'.charCodeAt(0);

/** The target cannot do the work, which never makes the backup faulty. The message starts with a clause that says why. */
export class TargetUnable extends Error {
  override readonly name = 'TargetUnable';
}

/** Returns the value of the line `KEY: VALUE` that a script has printed. */
export type Printed = (key: string) => string | undefined;

export const printedIn =
  (lines: readonly string[]): Printed =>
  (key) =>
    lines.find((line) => line.startsWith(`${key}: `))?.slice(key.length + 2);

export const inputOf = (bytes: Uint8Array): NonNullable<ReceiverCommand['input']> => ({
  stream: Readable.from([bytes]),
});

export const withCommonPart = (script: string): string => `${COMMON}\n${script}`;

export const discardWork = (folder: string): ReceiverCommand => ({
  title: 'Stop the restore on the target, and remove its work folder',
  script: `${STOP_WORK}\n${DISCARD_WORK}`,
  args: [folder],
});

/** @throws TargetUnable if the script reports an obstacle */
export async function readPrinted(
  run: (onOutput: (bytes: Uint8Array) => void) => Promise<void>,
  onBytes?: (done: number) => void,
): Promise<Printed> {
  const decoder = new TextDecoder();
  const lines: string[] = [];
  let rest = '';
  const onOutput = (bytes: Uint8Array): void => {
    const complete = (rest + decoder.decode(bytes, { stream: true })).split('\n');
    rest = complete.pop() ?? '';
    for (const line of complete) {
      const done = /^Bytes: (\d+)$/u.exec(line)?.[1];
      if (done === undefined) lines.push(line);
      else onBytes?.(Number(done));
    }
  };
  await run(onOutput);
  const printed = printedIn(lines);
  const obstacle = printed('Unable');
  if (obstacle !== undefined) throw new TargetUnable(obstacle);
  return printed;
}

export class TargetCommands {
  readonly #receiver: DataReceiver;
  #work: string | undefined;
  readonly #commonArgs: readonly string[];

  /**
   * @param staging The work folder is on its file system.
   * @param name Names the work folder that several steps share.
   */
  constructor(receiver: DataReceiver, staging: string, name: string) {
    this.#receiver = receiver;
    this.#commonArgs = [staging, name];
  }

  /** Runs a script whose output is not text. */
  async run({ script, args, ...command }: ReceiverCommand): Promise<void> {
    if (this.#receiver.run === undefined) throw new TargetUnable('it has no shell');
    await this.#receiver.run({ ...command, script: withCommonPart(script), args: [...this.#commonArgs, ...args] });
  }

  /** @throws TargetUnable if the script reports an obstacle */
  async ask(command: ReceiverCommand, onBytes?: (done: number) => void): Promise<Printed> {
    const printed = await readPrinted((onOutput) => this.run({ ...command, onOutput }), onBytes);
    const work = printed('Work');
    if (work !== undefined && work !== this.#work) await this.#receiver.noteWorkFolder?.(work);
    this.#work ??= work;
    return printed;
  }

  /** Runs a script that compresses its output, and returns that as it is. */
  async read(command: ReceiverCommand): Promise<Buffer> {
    const chunks: Buffer[] = [];
    await this.run({ ...command, onOutput: (bytes) => void chunks.push(Buffer.from(bytes)) });
    return Buffer.concat(chunks);
  }

  /**
   * Runs a program among the restored folders. It reads fields that end with NUL, and prints `y` last if it succeeds.
   * @throws TargetUnable
   */
  async runPerl(title: string, program: string, fields: readonly string[]): Promise<Buffer> {
    if (fields.length === 0) return Buffer.alloc(0);
    const input = inputOf(gzipSync(Buffer.concat(fields.map((field) => bytesOfName(`${field}\0`)))));
    const output = gunzipSync(await this.read({ title, script: RUN_PERL, args: [program], input }));
    if (output.at(-1) !== SUCCESS) throw new TargetUnable(`the action "${title}" failed`);
    return output.subarray(0, -1);
  }

  /** Removes restored folders or files by their ids, and the work folder if it has no others. */
  async remove(ids: readonly string[]): Promise<void> {
    if (ids.length > 0) await this.run({ title: REMOVAL, script: REMOVE, args: ids });
  }

  removeAll(): Promise<void> {
    return this.run({ title: REMOVAL, script: 'remove "$work"', args: [] });
  }
}
