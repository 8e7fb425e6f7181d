/** Streams bytes through a program's stdin without a temporary file. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { MARKER_NAME } from './process-table.ts';

const MAX_STDERR_LENGTH = 16 * 1024;

/** `next` resolves to null at the end of the input. */
type ByteSource = { next(): Promise<Buffer | null> };
type Environment = Readonly<Record<string, string>>;

export interface PipeResult {
  exitCode: number | null;
  /** The program's stderr, truncated to a few kilobytes. */
  words: string;
}

interface PipeSetting {
  cwd: string;
  env: Environment;
  host: { env: Environment; marker: string; signal?: AbortSignal };
  onErrorOutput?: ((text: string) => void) | undefined;
}

/**
 * Yields the program's stdout and returns its exit result. Errors from the source are rethrown.
 * @param program an absolute path
 */
export async function* pipeThroughProgram(
  source: ByteSource,
  program: string,
  args: readonly string[],
  run: PipeSetting,
): AsyncGenerator<Buffer, PipeResult> {
  const { signal } = run.host;
  signal?.throwIfAborted();
  const child = spawn(program, args, {
    cwd: run.cwd,
    env: { ...run.host.env, ...run.env, [MARKER_NAME]: run.host.marker },
    stdio: 'pipe',
    windowsHide: true,
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once('close', resolve);
    child.once('error', reject);
  });
  ended.catch(() => {}); // Awaited below, unless the consumer stops early.
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    said = (said + text).slice(0, MAX_STDERR_LENGTH);
    run.onErrorOutput?.(text);
  });
  let fault: { thrown: unknown } | null = null;
  const fed = feed(source, child).catch((thrown: unknown) => {
    fault = { thrown };
    child.kill('SIGKILL');
  });
  const stop = (): void => void child.kill('SIGKILL');
  signal?.addEventListener('abort', stop);
  try {
    for await (const chunk of child.stdout) if (Buffer.isBuffer(chunk)) yield chunk;
    signal?.throwIfAborted();
    const exitCode = await ended;
    await fed;
    rethrow(fault);
    return { exitCode, words: said };
  } finally {
    signal?.removeEventListener('abort', stop);
    stop();
  }
}

function rethrow(fault: { thrown: unknown } | null): void {
  if (fault !== null) throw fault.thrown;
}

/** The program may exit before it has read all its input. */
async function feed(source: ByteSource, child: ChildProcessWithoutNullStreams): Promise<void> {
  let goOn = (): void => {};
  let isOpen = true;
  const close = (): void => {
    isOpen = false;
    goOn();
  };
  child.stdin
    .on('error', close)
    .on('close', close)
    .on('drain', () => {
      goOn();
    });
  for (let chunk = await source.next(); chunk !== null && isOpen; chunk = await source.next()) {
    const bytes = chunk;
    await new Promise<void>((resolve) => {
      goOn = resolve;
      if (child.stdin.write(bytes) || !isOpen) resolve();
    });
  }
  child.stdin.end();
}
