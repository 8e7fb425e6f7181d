/** Shortens the error output of other programs, which is untrusted and can be of any length. */
import { nonEmptyLines } from '../files/characters.ts';

const ERROR_LINE = /^(?:\S+: )?(?:error|fatal|panic)\b|^curl: \(/iu;
/** The last form is the log prefix of kubectl, which repeats the reason at the end. */
const NOISE_LINE = /^(?:\S+: )?(?:warn|notice)|level=(?:warn|info)|^[EWI]\d{4} /iu;

function withoutMiddle(text: string, characters: number): string {
  const half = Math.floor(characters / 2);
  return text.length <= characters ? text : `${text.slice(0, half - 1)}…${text.slice(-half)}`;
}

/**
 * Some programs end with the reason, and others start with it and add advice. So this returns the last lines, after the
 * first error or else the first line.
 */
export function summarizeErrors(stderr: string, limits: { lines: number; characters: number }): string {
  const lines = nonEmptyLines(stderr);
  const first = lines.find((line) => ERROR_LINE.test(line)) ?? lines.find((line) => !NOISE_LINE.test(line));
  const last = lines.slice(-limits.lines);
  const shown = first === undefined || last.includes(first) ? last : [first, '…', ...last];
  return withoutMiddle(shown.join(' '), limits.characters);
}

export const lastWords = (stderr: string): string =>
  summarizeErrors(stderr, { lines: 2, characters: 300 }).replace(/\.$/u, '') || 'no error message';
