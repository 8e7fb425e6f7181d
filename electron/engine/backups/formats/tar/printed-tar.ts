/** Streams the files of a repository whose tool verifies them and writes them to stdout as a tar archive. */
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { NotStreamable } from '../../streamed/entry-tree.ts';
import type { FilePass } from '../../core/file-pass.ts';
import { readMembers } from './tar-members.ts';
import type { BackupContext } from '../../core/context.ts';
import { InconclusiveError } from '../../core/outcome.ts';

interface Printer {
  /** Absolute path of the executable. */
  program: string;
  words: readonly string[];
  cwd: string;
  env: Readonly<Record<string, string>>;
  stdin?: Uint8Array | undefined;
  /** Returns the error to throw if the program fails with this output. */
  classify?(stderr: string): Error | Promise<Error>;
  onErrorOutput?: ((text: string) => void) | undefined;
}

export async function* printedBy(printer: Printer, context: BackupContext): AsyncGenerator<Buffer> {
  const { program, words, cwd, env, stdin, onErrorOutput } = printer;
  const input = new ByteSource(Readable.from(stdin === undefined ? [] : [stdin]));
  const end = yield* pipeThroughProgram(input, program, words, { cwd, env, host: context, onErrorOutput });
  if (end.exitCode === null)
    throw new InconclusiveError(
      'unsupported',
      `The program ${basename(program)} was stopped on this laptop. Free up memory and try again.`,
    );
  if (end.exitCode !== 0)
    throw (
      (await printer.classify?.(context.redactor.text(end.words))) ??
      new NotStreamable('The program did not output all files.')
    );
}

/** @param print Yields a tar archive. */
export function streamTarOutput(print: (context: BackupContext) => AsyncIterable<Buffer>): FilePass {
  return async (visit, context) => {
    context.progress('reading the files');
    const source = new ByteSource(print(context));
    try {
      if (!(await readMembers(source, visit)).ended)
        throw new NotStreamable('The tar stream has no end-of-archive marker.');
    } finally {
      await source.close();
    }
  };
}
