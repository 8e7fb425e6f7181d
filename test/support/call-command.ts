/** Runs CLI commands in-process. About 100 calls take as long as spawning three processes. */
import { runCommandLine } from '../../electron/cli/command-line.ts';
import { requireGoodTexts } from './text-faults.ts';

export interface CommandOutput {
  status: number;
  stdout: string;
  stderr: string;
}

export interface Caller {
  env: Readonly<Record<string, string>>;
  cwd: string;
}

/** Captures what is written to a stream instead of passing it through. */
function captureStream(stream: NodeJS.WriteStream): { text(): string; stop(): void } {
  const { write } = stream;
  let text = '';
  stream.write = (chunk: string | Uint8Array) => {
    text += typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('utf8');
    return true;
  };
  return {
    text: () => text,
    stop: () => {
      stream.write = write;
    },
  };
}

export async function callCommand({ env, cwd }: Caller, ...argv: readonly string[]): Promise<CommandOutput> {
  const out = captureStream(process.stdout);
  const err = captureStream(process.stderr);
  try {
    const status = await runCommandLine({
      argv,
      env,
      cwd,
      stdin: process.stdin,
      stdout: process.stdout,
      stderr: process.stderr,
    });
    requireGoodTexts(err.text(), argv);
    return { status, stdout: out.text(), stderr: err.text() };
  } finally {
    out.stop();
    err.stop();
  }
}
