/** Questions to the person at the terminal, while a run goes on and says so above them. Ctrl-C and Ctrl-D leave the run. */
import { createInterface, type Interface } from 'node:readline';
import { Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { ProcessContext } from '../terminal.ts';
import { withOwnCommands } from '../own-command.ts';
import { wrapWords } from '../wrap-words.ts';
import { EngineError } from '../../contract/errors.ts';
import { toPrintable } from '../printable.ts';

/** The person wants to leave, or what was asked for is not needed any more. */
export class QuestionCancelled extends Error {
  override readonly name = 'QuestionCancelled';
}

const DISCARD_MS = 50;

interface Open {
  lines: Interface;
  prompt: string;
  isHidden: boolean;
}

export class Questions {
  readonly #io: Pick<ProcessContext, 'stdin' | 'stderr' | 'env' | 'cwd'>;
  #open: Open | null = null;

  constructor(io: Pick<ProcessContext, 'stdin' | 'stderr' | 'env' | 'cwd'>) {
    this.#io = io;
  }

  /** Sentences, which break between words where the terminal is narrow. */
  say(text: string): void {
    this.print(wrapWords(withOwnCommands(text, this.#io), this.#io.stderr.columns));
  }

  /** What is copied or came from a program stays as it is. Above a question that is open, which then stands there again with what was typed. */
  print(given: string): void {
    const { stderr } = this.#io;
    const text = toPrintable(given);
    if (this.#open === null) {
      stderr.write(`${text}\n`);
      return;
    }
    stderr.write(`\r\u001b[K${text}\n`);
    if (this.#open.isHidden) stderr.write(this.#open.prompt);
    else this.#open.lines.prompt(true);
  }

  /** @throws QuestionCancelled at Ctrl-C, at the end of the input, and when `signal` aborts */
  line(prompt: string, signal?: AbortSignal): Promise<string> {
    return this.#ask(prompt, false, signal);
  }

  /** An Enter that was pressed while a program ran must not answer a question that nobody has seen. */
  async discardTypedLines(): Promise<void> {
    this.#io.stdin.resume();
    await setTimeout(DISCARD_MS);
    await setImmediate(); // on a busy machine the time may be over before the input was looked at
    this.#io.stdin.pause();
  }

  /** A terminal that does not know its size says 0. */
  get size(): { columns: number; rows: number } {
    const { columns, rows } = this.#io.stderr;
    return { columns: columns || 80, rows: rows || 24 };
  }

  /** Gives the terminal to another program until `release`: each key goes to `type` at once, also Ctrl-C. */
  takeOver(type: (text: string) => void): { write(output: Uint8Array | string): void; release(): void } {
    const { stdin, stderr } = this.#io;
    const decoder = new StringDecoder();
    const take = (keys: Buffer): void => type(decoder.write(keys));
    stdin.setRawMode(true).on('data', take).resume();
    return {
      write: (output) => void stderr.write(output),
      release: () => void stdin.off('data', take).setRawMode(false).pause(),
    };
  }

  /** A line without showing what is typed. */
  hidden(prompt: string, signal?: AbortSignal): Promise<string> {
    return this.#ask(prompt, true, signal);
  }

  /** Lines without showing them, also when they are pasted at once. @param next the prompt of the next line; null after the last */
  hiddenLines(prompt: string, next: (typed: readonly string[]) => string | null): Promise<string> {
    return this.#ask(prompt, true, undefined, next);
  }

  #ask(
    question: string,
    isHidden: boolean,
    signal?: AbortSignal,
    next?: (typed: readonly string[]) => string | null,
  ): Promise<string> {
    const { stdin, stderr } = this.#io;
    const rows = wrapWords(toPrintable(question), stderr.columns).split('\n');
    const prompt = rows.pop() ?? '';
    const output = isHidden ? new Writable({ write: (_chunk, _encoding, done) => done() }) : stderr;
    const lines = createInterface({ input: stdin, output, terminal: true, historySize: 0 });
    // Only now: until readline has the terminal, the terminal itself shows what is typed.
    for (const row of rows) stderr.write(`${row}\n`);
    this.#open = { lines, prompt, isHidden };
    return new Promise<string>((resolve, reject) => {
      const leave = (): void => {
        stderr.write('\n');
        reject(new QuestionCancelled('left'));
        lines.close();
      };
      signal?.addEventListener('abort', leave, { once: true });
      lines.once('SIGINT', leave);
      lines.once('close', () => {
        signal?.removeEventListener('abort', leave);
        reject(new QuestionCancelled('the input ended')); // does nothing after an answer
      });
      const typed: string[] = [];
      let isAnswered = false;
      lines.on('line', (text) => {
        if (isAnswered) return;
        if (isHidden) stderr.write('\n');
        typed.push(text);
        const following = next?.(typed) ?? null;
        if (following !== null) return void stderr.write(following);
        isAnswered = true;
        resolve(typed.join('\n'));
        lines.close();
      });
      if (isHidden) stderr.write(prompt);
      else {
        lines.setPrompt(prompt);
        lines.prompt();
      }
    }).finally(() => {
      this.#open = null;
    });
  }
}

/** Asks one line without showing what is typed. @throws EngineError `waiting` at Ctrl-C and Ctrl-D */
export function askHidden(io: ProcessContext, question: string): Promise<string> {
  return requireAnswer(new Questions(io).hidden(question));
}

/** @throws EngineError `waiting` when the person leaves the question */
export async function requireAnswer<T>(asked: Promise<T>): Promise<T> {
  try {
    return await asked;
  } catch (thrown) {
    if (!(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('waiting', 'You left the question without an answer.', {
      hint: 'To answer it, run the command again.',
    });
  }
}
