import { DEPENDS_ON } from '../contract/recovery-order.ts';
import { splitList } from '../contract/system-answers.ts';
import type { Dialog } from './prove/dialog.ts';

/** Asks which other systems a system depends on. Enter keeps the current list, which may be empty. */
export async function askDependencies(
  dialog: Dialog,
  others: readonly string[],
  current: readonly string[],
): Promise<string[]> {
  dialog.say(`\n${DEPENDS_ON.hint}`);
  dialog.say(`Your systems: ${others.join(', ') || 'none'}. Type "-" for no dependencies.`);
  const namesIn = (text: string): string[] => splitList(text.toLowerCase());
  const typed = await dialog.askValue(DEPENDS_ON.label, current.join(', '), (text) => {
    const unknown = namesIn(text).find((name) => !others.includes(name) && !current.includes(name));
    return unknown === undefined ? null : `${unknown} is not one of your other systems. Enter names from the list.`;
  });
  return namesIn(typed);
}
