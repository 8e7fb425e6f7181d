/** Runs this folder's scripts on a step's target. Its files end up inside the step's staging folder, which is private. */
import { Readable } from 'node:stream';
import { gunzipSync, gzipSync } from 'node:zlib';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ReceiverCommand } from '../core/data-receiver.ts';
import { bytesOfName } from '../transfer/exact-names.ts';

const COMMON = scriptFile(new URL('./common.sh', import.meta.url));
const FOR_EACH = 'cd "$1" && shift && { gzip -d | xargs -0 -r -x "$@" && printf y || printf n; } | gzip';
const SUCCESS = 'y'.charCodeAt(0);

/** The backup must pass through the laptop, which alone may call it faulty. The message is a clause that says why. */
export class TargetUnable extends Error {
  override readonly name = 'TargetUnable';
}

/** Returns the value of the line `KEY: VALUE` that a script has printed. */
export type Printed = (key: string) => string | undefined;

export const inputOf = (bytes: Uint8Array): NonNullable<ReceiverCommand['input']> => ({
  stream: Readable.from([bytes]),
});

export const withCommonPart = (script: string): string => `${COMMON}\n${script}`;

export class TargetCommands {
  /** Where the top of the backup is in the staging folder. */
  static readonly TREE = 'restored';
  readonly tree: string;
  readonly #run: (command: ReceiverCommand) => Promise<void>;
  readonly #commonArgs: readonly string[];

  /** @param name Names the work folder that several steps share. */
  constructor(run: (command: ReceiverCommand) => Promise<void>, staging: string, name: string) {
    this.#run = run;
    this.#commonArgs = [staging, name];
    this.tree = `${staging}/${TargetCommands.TREE}`;
  }

  /** Runs a script whose output is not text. */
  run({ script, args, ...command }: ReceiverCommand): Promise<void> {
    return this.#run({ ...command, script: withCommonPart(script), args: [...this.#commonArgs, ...args] });
  }

  /** @throws TargetUnable if the script reports an obstacle */
  async ask(command: ReceiverCommand, onBytes?: (done: number) => void): Promise<Printed> {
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
    await this.run({ ...command, onOutput });
    const printed: Printed = (key) => lines.find((line) => line.startsWith(`${key}: `))?.slice(key.length + 2);
    const obstacle = printed('Unable');
    if (obstacle !== undefined) throw new TargetUnable(obstacle);
    return printed;
  }

  /** Runs a script that compresses its output. */
  read(command: ReceiverCommand): Promise<Buffer> {
    return readCompressed((onOutput) => this.run({ ...command, onOutput }));
  }

  /** Runs xargs among the restored files, and returns the output. */
  async xargs(title: string, command: readonly string[], items: readonly string[]): Promise<Buffer> {
    if (items.length === 0) return Buffer.alloc(0);
    const input = inputOf(gzipSync(Buffer.concat(items.map((item) => bytesOfName(`${item}\0`)))));
    const args = [this.tree, ...command];
    const output = await readCompressed((onOutput) => this.#run({ title, script: FOR_EACH, args, input, onOutput }));
    if (output.at(-1) !== SUCCESS) throw new TargetUnable(`the action "${title}" failed`);
    return output.subarray(0, -1);
  }

  /** Keeps the folders that other steps have yet to take. */
  async removeWork(): Promise<void> {
    const script = 'remove "$1"; [ -n "$(ls -A "$work/ready" 2> /dev/null)" ] || remove "$work"';
    await this.run({ title: 'Remove what the target has restored', script, args: [this.tree] });
  }
}

async function readCompressed(run: (onOutput: (bytes: Uint8Array) => void) => Promise<void>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  await run((bytes) => void chunks.push(Buffer.from(bytes)));
  return gunzipSync(Buffer.concat(chunks));
}
