/** Prompts the user to select an item from a numbered list by number, name or ID. */
import type { Questions } from './questions.ts';
import { joinLines } from '../../contract/escape-invisible.ts';

interface Listed {
  id: string;
  name: string;
  /** Overrides the default numbering, which starts at 1. */
  number?: number;
}

interface Choosing<T> {
  questions: Questions;
  signal?: AbortSignal | undefined;
  /** Result for empty input. If omitted, empty input repeats the prompt. */
  empty?: T | null | undefined;
}

/** Returns null if the user types `?` to see the other actions. */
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
    if (said !== '') questions.say(`  "${said}" is not in the list. Type one of the numbers shown.`);
    else if (empty !== undefined) return empty;
  }
}
