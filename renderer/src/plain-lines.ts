/** Converts terminal output to plain text. */
import { escapeInvisible } from '../../electron/contract/escape-invisible.ts';

// Matches CSI, OSC, DCS/SOS/PM/APC strings and two-character escapes, including their 8-bit forms. The control
// characters are built from code points because ESLint rejects them in regular expressions.
const ESC = String.fromCharCode(27);
const BEL = String.fromCharCode(7);
const ST = `(?:${ESC}\\\\|\\u009C|${BEL})`;
const SEQUENCES = new RegExp(
  `(?:${ESC}\\[|\\u009B)[0-?]*[ -/]*[@-~]|(?:${ESC}[\\]PX^_]|[\\u009D\\u0090\\u0098\\u009E\\u009F])[\\s\\S]*?(?:${ST}|$)|${ESC}[ -/]*[0-~]`,
  'gu',
);

/** Strips escape sequences, converts carriage returns to newlines and escapes any remaining invisible characters. */
export function toPlainLines(output: string): string {
  return escapeInvisible(output.replace(SEQUENCES, '').replace(/\r+\n/gu, '\n').replace(/\r/gu, '\n'));
}
