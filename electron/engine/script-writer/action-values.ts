/** Fills the templates of printed actions. A capture becomes a shell variable, which is escaped when it is used. */
import { isQuoting, type Quoting, quoteValue } from '../../contract/quoting.ts';
import { parseTemplate } from '../base/shell/template.ts';
import { unprintable } from './printed-step.ts';
import type { RunbookValues } from './runbook-values.ts';
import { mapParts, quote, variable } from './shell-syntax.ts';

const PUNCTUATION = String.raw`\!"#$%&'()*+,-./:;<=>?@[]^_{|}~`.split('').concat('`');

/** Derives a sed script from the filter itself. The backslash is first, because other replacements add backslashes. */
function sedScriptOf(quoting: Quoting): string {
  const commands = PUNCTUATION.flatMap((character) => {
    const escaped = quoteValue(character, quoting);
    if (escaped === character) return [];
    return `s/${character.replace(/[\\/.*[^$]/u, '\\$&')}/${escaped.replace(/[\\/&]/gu, '\\$&')}/g`;
  });
  return commands.join('; ');
}

function escape(word: string, quoting: Quoting): string {
  const script = sedScriptOf(quoting);
  if (script === '') return word;
  return mapParts(
    word,
    (text) => quoteValue(text, quoting),
    (name) => variable(`(_escape ${quote(script)} "$${name}")`),
  );
}

export class ActionValues {
  readonly #runbook: RunbookValues;
  readonly #prefix: string;
  readonly #words = new Map<string, string>();

  /** @param prefix The start of the names that only these actions set. */
  constructor(runbook: RunbookValues, prefix: string) {
    this.#runbook = runbook;
    this.#prefix = `${prefix}_`;
  }

  /** Returns the name of the shell variable that holds a capture from now on. */
  declare(name: string): string {
    const short = name.startsWith(this.#prefix) ? name.slice(this.#prefix.length) : name;
    // The shell functions use names that start with one underscore.
    const own = `__${short}`;
    this.set(name, variable(own));
    return own;
  }

  set(name: string, word: string): void {
    this.#words.set(name, word);
  }

  /** @throws NoPrintedCommand */
  fill(template: string): string {
    const parsed = parseTemplate(template);
    if (!parsed.ok) throw unprintable('an invalid template');
    const parts = parsed.parts.map((part) => {
      if ('literal' in part) return part.literal;
      const quotings = part.marks?.split('|').filter(isQuoting) ?? [];
      return quotings.reduce(escape, this.#valueOf(part.name));
    });
    return parts.join('');
  }

  /** @throws NoPrintedCommand */
  fillAll(argv: readonly string[]): string[] {
    return this.#runbook.withoutEmptyOptions(argv).map((word) => this.fill(word));
  }

  #valueOf(name: string): string {
    const word = this.#words.get(name);
    if (word !== undefined) return word;
    if (name.startsWith(this.#prefix) && !this.#runbook.isParameter(name)) throw unprintable(`the value ${name}`);
    return this.#runbook.fill(`{{${name}}}`);
  }
}
