/** The wording about a run's messages that the engine and the window share. */
import { pluralize, formatDuration } from '../wording.ts';

/** Returns text such as "overdue by 6 minutes", or null if nothing is overdue. */
export function describeLateness(seconds: number | null): string | null {
  if (seconds === null || seconds >= 0) return null;
  return -seconds < 60
    ? 'due now'
    : `overdue by ${-seconds < 3600 ? pluralize(Math.floor(-seconds / 60), 'minute', 'minutes') : formatDuration(60 * Math.floor(-seconds / 60))}`;
}

/** Returns the placeholder that stays in a draft until the user fills in the value. */
export const unknownValueMark = (name: string): string => `‹${name}: unknown›`;
