/** Runs a program synchronously. Its input and output are not masked, stored or forwarded. */
import { spawnSync } from 'node:child_process';

const OUTPUT_BYTES = 64 * 1024 * 1024;

export interface BlockingRequest {
  cwd?: string;
  /** The complete environment. Nothing is inherited. */
  env: Readonly<Record<string, string>>;
  input?: Uint8Array;
  timeoutMs: number;
  keepsOutput?: boolean;
  /** Output encoding. `latin1` preserves every byte. */
  encoding?: 'utf8' | 'latin1';
  keepsErrors?: boolean;
}

/** `status` is null if the program failed to start, was killed or timed out. */
export function runBlocking(
  [program = '', ...args]: readonly string[],
  { timeoutMs, keepsOutput = false, keepsErrors = false, encoding = 'utf8', ...request }: BlockingRequest,
): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(program, args, {
    ...request,
    timeout: timeoutMs,
    windowsHide: true,
    maxBuffer: OUTPUT_BYTES,
    stdio: ['pipe', keepsOutput ? 'pipe' : 'ignore', keepsErrors ? 'pipe' : 'ignore'],
  });
  return {
    status,
    stdout: stdout === null ? '' : stdout.toString(encoding),
    stderr: stderr === null ? '' : stderr.toString('utf8'),
  };
}
