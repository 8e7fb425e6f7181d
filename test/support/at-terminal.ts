/** Runs the CLI in a pseudo-terminal, so that a test can read its output and type input. */
import { spawn } from '@lydell/node-pty';
import { onTestFinished } from 'vitest';
import { cliCommand, type CliEnvironment } from '../integration/command-line.ts';

export interface TerminalDriver {
  /** Waits for the text to appear after the previous match, then types `answer` and Enter if an answer is given. */
  at(words: string, answer?: string): Promise<void>;
  /** Waits for the first of several texts to appear, and returns it. */
  atAny(texts: readonly string[]): Promise<string>;
  /** Sends keys without pressing Enter. */
  press(keys: string): void;
  /** Kills the process abruptly, like a power loss. */
  kill(): void;
  /** Waits for the command to exit and returns its full output. */
  end(): Promise<{ shown: string; status: number }>;
}

const PATIENCE_MS = 30_000;

export function spawnInTerminal(
  argv: readonly string[],
  { env, cwd, as = (whole) => whole, patienceMs = PATIENCE_MS }: CliEnvironment & { patienceMs?: number },
): TerminalDriver {
  const [program = '', ...rest] = as(cliCommand(argv));
  const terminal = spawn(program, rest, { env: { ...env, NO_COLOR: '1' }, cwd, cols: 200, rows: 50 });
  let shown = '';
  let read = 0;
  terminal.onData((data) => {
    shown += data;
  });
  const ended = new Promise<number>((resolve) => terminal.onExit(({ exitCode }) => resolve(exitCode)));
  onTestFinished(() => {
    terminal.kill();
  });
  const atAny: TerminalDriver['atAny'] = async (texts) => {
    const end = performance.now() + patienceMs;
    for (;;) {
      const [first] = texts
        .filter((words) => shown.includes(words, read))
        .sort((a, b) => shown.indexOf(a, read) - shown.indexOf(b, read));
      if (first !== undefined) {
        read = shown.indexOf(first, read) + first.length;
        return first;
      }
      if (performance.now() > end)
        throw new Error(`"${texts.join('" or "')}" did not come after:\n${shown.slice(read)}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  };
  return {
    atAny,
    async at(words, answer) {
      await atAny([words]);
      if (answer !== undefined) terminal.write(answer === '\u0003' ? answer : `${answer}\r`);
    },
    press: (keys) => terminal.write(keys),
    kill: () => terminal.kill('SIGKILL'),
    async end() {
      const status = await ended;
      return { shown, status };
    },
  };
}
