/** Defines all exit codes of the command line. */
import type { ErrorCode } from './errors.ts';

export const EXIT = {
  good: 0, // success
  bad: 1, // completed, but the check or run failed
  usage: 2, // invalid command line, or a required parameter is missing
  notFound: 3, // a required resource was not found
  refused: 4, // invalid input
  waiting: 5, // user input is required in a non-interactive session; can be resumed
  locked: 6, // another Blackstart process has locked the data folder
  fault: 7, // internal error or disk failure
} as const;
export type ExitStatus = (typeof EXIT)[keyof typeof EXIT];

const BY_CODE: Readonly<Record<ErrorCode, ExitStatus>> = {
  usage: EXIT.usage,
  'not-found': EXIT.notFound,
  refused: EXIT.refused,
  bad: EXIT.bad,
  waiting: EXIT.waiting,
  locked: EXIT.locked,
  disk: EXIT.fault,
  internal: EXIT.fault,
};

export function exitStatusOf(code: ErrorCode): ExitStatus {
  return BY_CODE[code];
}

/** The EXIT STATUS section that is appended to every help text. */
export const EXIT_HELP = `
EXIT STATUS
  0  success                             4  input rejected
  1  check or run failed                 5  waiting for user input; resumable
  2  usage error                         6  data folder locked by another process
  3  required item not found             7  internal error or disk failure`;
