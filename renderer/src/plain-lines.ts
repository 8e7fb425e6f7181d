/** The output of a program as plain text. */
import { escapeInvisible } from '../../electron/contract/escape-invisible.ts';

// CSI, OSC, DCS/SOS/PM/APC strings, two-character escapes; eight-bit forms too
// eslint cannot know that control characters are the subject here, so they are built from code points
const ESC = String.fromCharCode(27);
const BEL = String.fromCharCode(7);
const ST = `(?:${ESC}\\\\|\\u009C|${BEL})`;
const SEQUENCES = new RegExp(
  `(?:${ESC}\\[|\\u009B)[0-?]*[ -/]*[@-~]|(?:${ESC}[\\]PX^_]|[\\u009D\\u0090\\u0098\\u009E\\u009F])[\\s\\S]*?(?:${ST}|$)|${ESC}[ -/]*[0-~]`,
  'gu',
);

/** Terminal output as plain lines: escape sequences gone, carriage returns as new lines, the rest visible. */
export function toPlainLines(output: string): string {
  return escapeInvisible(output.replace(SEQUENCES, '').replace(/\r+\n/gu, '\n').replace(/\r/gu, '\n'));
}
