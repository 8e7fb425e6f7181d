/** One of a numbered list, at the terminal: by its number, its name or its id. */
import type { Questions } from './questions.ts';
import { joinLines } from '../../contract/escape-invisible.ts';

interface Listed {
  id: string;
  name: string;
  /** Where the list does not count from one. */
  number?: number;
}

interface Choosing<T> {
  questions: Questions;
  signal?: AbortSignal | undefined;
  /** What an empty line means; left out, it is asked again. */
  empty?: T | null | undefined;
}

/** Null when the person types `?`, which asks for the other ways. */
export async function chooseFrom<T extends Listed>(
  { questions, signal, empty }: Choosing<T>,
  list: readonly T[],
  prompt: string,
): Promise<T | null> {
  const numberOf = (one: T): string => String(one.number ?? list.indexOf(one) + 1);
  for (const one of list) questions.say(`  ${numberOf(one).padStart(3)}  ${joinLines(one.name)}`);
  for (;;) {
    const said = (await questions.line(prompt, signal)).trim();
    if (said === '?') return null;
    const wanted = said.toLowerCase();
    const chosen = list.find((one) => [numberOf(one), one.id, one.name.toLowerCase()].includes(wanted));
    if (chosen !== undefined) return chosen;
    if (said !== '') questions.say(`  "${said}" is not in the list. Type one of the numbers.`);
    else if (empty !== undefined) return empty;
  }
}
