/** Recognises the line of a job in a crontab. */

/** In cronie, a leading hyphen turns logging off, and a tilde selects a random value. */
const JOB = /^\s*-?(@[a-z]+|(?:[\d*~][\d*,/~-]*\s+){3}[\w*,/~-]+\s+[\w*,/#~-]+)\s+(\S.*)$/su;

interface CronLine {
  /** Five fields, or a word such as @daily. */
  times: string;
  /** The command. In a system crontab, the user precedes it. */
  rest: string;
}

export function parseCronLine(line: string): CronLine | null {
  const [, times, rest] = JOB.exec(line) ?? [];
  return times === undefined || rest === undefined ? null : { times, rest };
}

export const listCronLines = (text: string): CronLine[] =>
  text.split(/\r?\n/u).flatMap((line) => parseCronLine(line) ?? []);
