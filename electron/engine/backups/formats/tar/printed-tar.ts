/** Streams the files of a repository whose tool verifies them and writes them to stdout as a tar archive. */
import { Readable } from 'node:stream';
import { pipeThroughProgram } from '../../../base/tool/pipe-through.ts';
import { ByteSource } from '../../layers/byte-source.ts';
import { NotStreamable } from '../../streamed/entry-tree.ts';
import type { FilePass } from '../../core/file-pass.ts';
import { readMembers } from './tar-members.ts';

interface TarPrinter {
  /** Absolute path of the executable. */
  program: string;
  words: readonly string[];
  cwd: string;
  env: Readonly<Record<string, string>>;
  stdin?: Uint8Array | undefined;
}

export function streamTarOutput({ program, words, cwd, env, stdin }: TarPrinter): FilePass {
  return async (visit, context) => {
    async function* printed(): AsyncGenerator<Buffer> {
      const input = new ByteSource(Readable.from(stdin === undefined ? [] : [stdin]));
      const { exitCode } = yield* pipeThroughProgram(input, program, words, { cwd, env, host: context });
      if (exitCode !== 0) throw new NotStreamable('The backup tool did not output all files.');
    }
    context.progress('reading all files');
    const source = new ByteSource(printed());
    try {
      if (!(await readMembers(source, visit)).ended)
        throw new NotStreamable('The tar stream has no end-of-archive marker.');
    } finally {
      await source.close();
    }
  };
}
