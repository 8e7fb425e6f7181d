/** The folder in which the target fetches a backup. It is inside the staging folder, which is private. */
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { gunzipSync, gzipSync } from 'node:zlib';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ReceiverCommand } from '../core/data-receiver.ts';
import { bytesOfName } from '../transfer/exact-names.ts';

const COMMON = scriptFile(new URL('./common.sh', import.meta.url));
const PREPARE = scriptFile(new URL('./prepare.sh', import.meta.url));
const PRINT_LISTING = 'gzip < "$1/listing"';
const FOR_EACH = 'cd "$1/tree" && shift && { gzip -d | xargs -0 -r -x "$@" && printf y || printf n; } | gzip';
const SUCCESS = 'y'.charCodeAt(0);

/** The backup must pass through the laptop, which alone may call it faulty. The message is a clause that says why. */
export class CannotFetch extends Error {
  override readonly name = 'CannotFetch';
}

interface Task {
  title: string;
  script: string;
  args: readonly string[];
  /** It is neither journaled nor shown. */
  input?: string;
  onBytes?: (done: number) => void;
}

interface Requirements {
  /** What an earlier attempt has left is only kept if it had the same identity. */
  identity: string;
  programs: readonly string[];
  readable?: string | undefined;
  certificates: string;
}

/** Returns the values of the lines `KEY: VALUE` that a script has printed. */
export type Printed = (key: string) => string[];

const inputOf = (bytes: Buffer): ReceiverCommand['input'] => ({ stream: Readable.from([bytes]) });

export class WorkFolder {
  /** Where the extracted files are in the staging folder. */
  static readonly TREE = 'fetch/tree';
  readonly staging: string;
  readonly #streamed: string;
  readonly #run: (command: ReceiverCommand) => Promise<void>;
  readonly #path: string;

  /** @param streamed The folder in the staging folder that would take the files from this laptop. */
  constructor(run: (command: ReceiverCommand) => Promise<void>, streamed: string) {
    this.#run = run;
    this.#streamed = streamed;
    this.staging = posix.dirname(streamed);
    this.#path = `${this.staging}/fetch`;
  }

  async prepare({ identity, programs, readable = '/', certificates }: Requirements): Promise<void> {
    const args = [this.#streamed, identity, readable, ...programs];
    await this.run({ title: 'Check that the target can fetch the backup', script: PREPARE, args, input: certificates });
  }

  /** @throws CannotFetch if the script reports an obstacle */
  async run({ title, script, args, input, onBytes }: Task): Promise<Printed> {
    const decoder = new TextDecoder();
    const lines: string[] = [];
    let rest = '';
    await this.#run({
      title,
      script: `${COMMON}\n${script}`,
      args: [this.#path, ...args],
      input: input === undefined ? undefined : inputOf(Buffer.from(`${input}\n`)),
      onOutput(bytes) {
        const complete = (rest + decoder.decode(bytes, { stream: true })).split('\n');
        rest = complete.pop() ?? '';
        for (const line of complete) {
          const done = /^Bytes: (\d+)$/u.exec(line)?.[1];
          if (done === undefined) lines.push(line);
          else onBytes?.(Number(done));
        }
      },
    });
    const printed: Printed = (key) =>
      lines.filter((line) => line.startsWith(`${key}: `)).map((line) => line.slice(key.length + 2));
    const [obstacle] = printed('Unable');
    if (obstacle !== undefined) throw new CannotFetch(obstacle);
    return printed;
  }

  /** Returns the records of the listing that the last script has written. */
  async readListing(separator: '\n' | '\0'): Promise<Generator<Buffer>> {
    const listing = await this.#output({ title: 'Read the listing', script: PRINT_LISTING, args: [this.#path] });
    return split(listing, separator);
  }

  /** Runs xargs among the fetched files, and returns the output. */
  async xargs(title: string, command: readonly string[], items: readonly string[]): Promise<Buffer> {
    if (items.length === 0) return Buffer.alloc(0);
    const input = inputOf(gzipSync(Buffer.concat(items.map((item) => bytesOfName(`${item}\0`)))));
    const output = await this.#output({ title, script: FOR_EACH, args: [this.#path, ...command], input });
    if (output.at(-1) !== SUCCESS) throw new CannotFetch(`the action "${title}" failed`);
    return output.subarray(0, -1);
  }

  async remove(): Promise<void> {
    await this.run({ title: 'Remove the download folder', script: 'remove "$work"', args: [] });
  }

  async #output(command: ReceiverCommand): Promise<Buffer> {
    const chunks: Buffer[] = [];
    await this.#run({ ...command, onOutput: (bytes) => void chunks.push(Buffer.from(bytes)) });
    return gunzipSync(Buffer.concat(chunks));
  }
}

function* split(bytes: Buffer, separator: string): Generator<Buffer> {
  let start = 0;
  for (let end = bytes.indexOf(separator); end >= 0; end = bytes.indexOf(separator, start)) {
    yield bytes.subarray(start, end);
    start = end + 1;
  }
}
