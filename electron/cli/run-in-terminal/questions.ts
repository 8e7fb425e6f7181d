/** Terminal prompts that let a run print its output above them. Ctrl-C and Ctrl-D quit the run. */
import { createInterface, type Interface } from 'node:readline';
import { Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { attempt } from '../../engine/base/platform/attempt.ts';
import type { ProcessContext } from '../terminal.ts';
import { completeCommandHints } from '../own-command.ts';
import { wrapWords } from '../wrap-words.ts';
import { asEngineError, QuestionCancelled } from '../question-cancelled.ts';
import { toPrintable } from '../printable.ts';

const DISCARD_MS = 50;

type PromptContext = Omit<ProcessContext, 'argv' | 'stdout'>;

interface Open {
  lines: Interface;
  prompt: string;
  isHidden: boolean;
}

export class Questions {
  readonly #io: PromptContext;
  #open: Open | null = null;

  constructor(io: PromptContext) {
    this.#io = io;
  }

  /** Prints prose, word-wrapped to the terminal width. */
  say(text: string): void {
    this.print(wrapWords(completeCommandHints(text, this.#io), this.#io.stderr.columns));
  }

  /**
   * Prints commands and program output without wrapping. If a prompt is open, prints above it and redraws it with the
   * input so far.
   */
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

  /** @throws QuestionCancelled on Ctrl-C, on EOF, or when `signal` aborts */
  line(prompt: string, signal?: AbortSignal): Promise<string> {
    return this.#ask(prompt, false, signal);
  }

  /**
   * Asks until the answer is one of `words` or its first letter, in any case, so that a typo decides nothing.
   * @param words An empty word allows Enter.
   */
  async oneOf<Word extends string>(prompt: string, words: readonly Word[], signal?: AbortSignal): Promise<Word> {
    for (;;) {
      const typed = (await this.line(prompt, signal)).trim().toLowerCase();
      const answer = words.find((word) => word === typed || word[0] === typed);
      if (answer !== undefined) return answer;
      this.say(`Type ${words.filter((word) => word !== '').join(' or ')}.`);
    }
  }

  /**
   * Discards type-ahead, so an Enter pressed while a program was running does not answer a prompt that the user has not
   * seen.
   */
  async discardTypedLines(): Promise<void> {
    this.#io.stdin.resume();
    await setTimeout(DISCARD_MS);
    await setImmediate(); // On a busy machine, the timer may fire before stdin has been polled.
    this.#io.stdin.pause();
  }

  /** Falls back to 80x24, because a terminal of unknown size reports 0. */
  get size(): { columns: number; rows: number } {
    const { columns, rows } = this.#io.stderr;
    return { columns: columns || 80, rows: rows || 24 };
  }

  /**
   * Switches to raw mode until `release` is called. Every keystroke, including Ctrl-C, is passed straight to `type`.
   */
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

  /** Reads a line without echoing it. */
  hidden(prompt: string, signal?: AbortSignal): Promise<string> {
    return this.#ask(prompt, true, signal);
  }

  /**
   * Reads several lines without echoing them, even if they are pasted at once.
   * @param next returns the prompt for the next line, or null after the last line
   */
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
    const open = (): Interface => createInterface({ input: stdin, output, terminal: true, historySize: 0 });
    const lines = stdin.readable ? attempt(open) : null;
    // The terminal was closed. After any other error, a run would ask again at once, and forever.
    if (lines === null) return Promise.reject(new QuestionCancelled('end of input'));
    // Print the prompt only after readline has taken over, because until then the terminal itself echoes input.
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
      lines.on('error', () => reject(new QuestionCancelled('end of input')));
      lines.once('close', () => {
        signal?.removeEventListener('abort', leave);
        reject(new QuestionCancelled('end of input')); // This is a no-op if the prompt was already answered.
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

/**
 * Prompts for one line without echoing it.
 * @throws EngineError `waiting` on Ctrl-C or Ctrl-D
 */
export function askHidden(io: ProcessContext, question: string): Promise<string> {
  return requireAnswer(new Questions(io).hidden(question));
}

/** @throws EngineError `waiting` if the user cancels the prompt */
export async function requireAnswer<T>(asked: Promise<T>): Promise<T> {
  try {
    return await asked;
  } catch (thrown) {
    throw asEngineError(thrown);
  }
}
