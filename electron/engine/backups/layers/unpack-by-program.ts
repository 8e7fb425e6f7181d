/** Uses external tools for compression formats that Node does not support. */
import type { BackupContext } from '../core/context.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { findErrorLine } from '../core/run-program.ts';
import { ByteSource } from './byte-source.ts';
import type { Compression } from './compression.ts';
import { ContentFault } from './content-fault.ts';
import { type PipeResult, pipeThroughProgram } from '../../base/tool/pipe-through.ts';
import { InconclusiveError } from '../core/outcome.ts';

/** `from` is the Debian package. To report trailing garbage, lz4 needs `-v` and lzip needs `--trailing-error`. */
const PROGRAMS = {
  xz: { words: ['--decompress', '--stdout'], from: 'xz-utils' },
  bzip2: { words: ['--decompress', '--stdout'], from: 'bzip2' },
  lz4: { words: ['-d', '-c', '-v'], from: 'lz4' },
  lzip: { words: ['--decompress', '--stdout', '--trailing-error'], from: 'lzip' },
} as const satisfies Partial<Record<Compression, { words: readonly string[]; from: string }>>;

/** Clears user-defined options that would change the tools' behaviour. */
const ENVIRONMENT = { LC_ALL: 'C', XZ_OPT: '', XZ_DEFAULTS: '', BZIP: '', BZIP2: '' };

export async function* unpackByProgram(
  source: ByteSource,
  name: keyof typeof PROGRAMS,
  context: BackupContext,
): AsyncGenerator<Buffer> {
  const { words, from } = PROGRAMS[name];
  const program = findProgramPath(name, context.env);
  if (program === null)
    throw new InconclusiveError(
      'tool-missing',
      `The backup is compressed with ${name}, which is not installed on this laptop. Install the ${from} package, or add ${name} to the kit's toolbox.`,
    );
  const tail = new Tail();
  const end = yield* pipeThroughProgram(new ByteSource(tail.watch(source)), program, words, {
    cwd: context.scratchDir,
    env: ENVIRONMENT,
    host: context,
  });
  const fault = faultOf(end, tail.isZero);
  if (fault !== null) throw fault;
}

function faultOf({ exitCode, words }: PipeResult, isPadded: boolean): Error | null {
  // bzip2 also reports zero padding as trailing garbage.
  if (/trailing (?:data|garbage)|undecodable data/iu.test(words)) return isPadded ? null : new ContentFault('followed');
  if (exitCode === 0) return null;
  if (/cannot allocate|not enough memory|memory usage limit/iu.test(words))
    return new InconclusiveError(
      'no-memory',
      `This laptop does not have enough memory to decompress the backup: ${findErrorLine(words) ?? ''}`,
    );
  if (/unexpected(?:ly)?\b|unfinished|premature/iu.test(words)) return new ContentFault('cut-off');
  return new ContentFault('damaged', findErrorLine(words) ?? 'no error message');
}

/** No format ends with this many zeros, so they must be padding. */
const PADDING = 32;

class Tail {
  #bytes = Buffer.alloc(0);

  async *watch(source: ByteSource): AsyncGenerator<Buffer> {
    for await (const chunk of source.rest()) {
      this.#bytes = Buffer.concat([this.#bytes, chunk.subarray(-PADDING)]).subarray(-PADDING);
      yield chunk;
    }
  }

  get isZero(): boolean {
    return this.#bytes.length === PADDING && this.#bytes.every((byte) => byte === 0);
  }
}
