/** Reads a field for a past time, and describes the reading below it. */
import { formatOnBothClocks } from '../../../electron/contract/laptop-time.ts';
import { parsePastTime } from '../../../electron/contract/typed-time.ts';
import { iso, toSentence } from '../../../electron/contract/wording.ts';

export interface TimeReading {
  /** Null if the field is empty or invalid. */
  at: string | null;
  /** These are props of a `TextField`. */
  notes: { hint?: string; problem: string | null };
}

/** @param zone The zone that the field's label names. */
export function readTimeField(text: string, now: number, zone = 'UTC'): TimeReading {
  if (text.trim() === '') return { at: null, notes: { problem: null } };
  const read = parsePastTime(text, now, zone);
  if ('problem' in read) return { at: null, notes: { problem: toSentence(read.problem) } };
  return { at: iso(read.at), notes: { hint: formatOnBothClocks(read.at), problem: null } };
}
