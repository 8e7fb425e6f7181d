/**
 * Spawns subprocesses from within a step's program. The step masks and stores their output and kills any that remain.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { Readable } from 'node:stream';

type Environment = Readonly<Record<string, string | undefined>>;
const OUTPUT_BYTES = 16 * 1024 * 1024;

export interface ProgramAnswer {
  status: number;
  stdout: string;
  stderr: string;
}

/**
 * The program inherits stdout and stderr.
 * @returns the exit code: 127 if the program failed to start, or 137 if it was killed
 */
export function startAttached([program = '', ...args]: readonly string[], env: Environment): Promise<number> {
  const child = spawn(program, args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
  return endOf(child);
}

/**
 * Like `startAttached`, but streams `input` to stdin. The program may exit before it has read all of it.
 * @returns the exit code
 * @throws any error from `input`
 */
export async function feedAttached(
  [program = '', ...args]: readonly string[],
  env: Environment,
  input: AsyncIterable<Buffer>,
): Promise<number> {
  const child = spawn(program, args, { env, stdio: ['pipe', 'inherit', 'inherit'] });
  const source = Readable.from(input, { objectMode: false });
  source.pipe(child.stdin.on('error', () => {}));
  return new Promise((resolve, reject) => {
    void endOf(child).then(resolve);
    source.once('error', (error) => {
      child.kill('SIGKILL');
      reject(error);
    });
  });
}

export function askProgram([program = '', ...args]: readonly string[], env: Environment): Promise<ProgramAnswer> {
  return new Promise((resolve) => {
    const child = execFile(program, args, { env, maxBuffer: OUTPUT_BYTES }, (error, stdout, stderr) => {
      if (error === null) resolve({ status: 0, stdout, stderr });
      else if (typeof error.code === 'number') resolve({ status: error.code, stdout, stderr });
      else resolve({ status: 127, stdout, stderr: stderr || error.message });
    });
    child.stdin?.end();
  });
}

/**
 * Starts a program that exits by itself when its stdin ends, which also happens if this process is killed.
 * @param onOutput Receives stdout and stderr.
 */
export function startHeld(
  [program = '', ...args]: readonly string[],
  env: Environment,
  onOutput: (text: string) => void,
): { ended: Promise<void>; release(): void } {
  const child = spawn(program, args, { env, cwd: '/', detached: true });
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', onOutput);
  child.stdin.on('error', () => {});
  const ended = new Promise<void>((resolve) => child.once('error', () => resolve()).once('close', () => resolve()));
  return { ended, release: () => void child.stdin.end() };
}

function endOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once('error', () => resolve(127));
    child.once('exit', (status) => resolve(status ?? 137));
  });
}
