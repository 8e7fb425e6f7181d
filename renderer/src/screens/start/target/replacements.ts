/** Reads and edits one pair of a parameter in the form OLD=NEW,OLD=NEW. */
import { splitList } from '../../../../../electron/contract/system-answers.ts';

export function replacementOf(list: string | undefined, old: string): string | undefined {
  const pair = splitList(list ?? '').find((one) => one.startsWith(`${old}=`));
  return pair?.slice(old.length + 1);
}

/** An empty replacement removes the pair. Returns undefined if none is left. */
export function withReplacement(list: string | undefined, old: string, now: string): string | undefined {
  const others = splitList(list ?? '').filter((one) => !one.startsWith(`${old}=`));
  return [...others, ...(now === '' ? [] : [`${old}=${now}`])].join(',') || undefined;
}
