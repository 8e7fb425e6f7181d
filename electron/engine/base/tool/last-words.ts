import { nonEmptyLines } from '../files/characters.ts';

/** Other programs' messages are untrusted, so only a short end of them is shown. */
export const lastWords = (stderr: string): string =>
  nonEmptyLines(stderr).slice(-2).join(' ').slice(-300).replace(/\.$/u, '') || 'no error message';
