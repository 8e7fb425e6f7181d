/**
 * Parses paperkey and Borg printouts, which are numbered lines of hex digits that each end in a checksum. Error
 * messages never include the digits.
 */
import { nonEmptyLines } from '../../base/files/characters.ts';
import { fromHex } from '../share/share-text.ts';
import { correctHexDigits, removeGrouping } from '../share/typed-text.ts';

export interface NumberedLine {
  /** The printed line number, or the next in sequence if the line was typed without one. */
  number: number;
  /** The data including the checksum, or null if the line is not valid hex. */
  bytes: Buffer | null;
}

/** Skips comment lines, which start with "#". */
export function readNumberedLines(text: string): NumberedLine[] {
  let number = 0;
  return nonEmptyLines(text)
    .filter((line) => !line.trimStart().startsWith('#'))
    .map((line) => {
      const [, printed, digits = line] = /^\s*([\dol]{1,4})\s*:(.*)$/iu.exec(line) ?? [];
      number = printed === undefined ? number + 1 : Number(correctHexDigits(printed));
      return { number, bytes: fromHex(Buffer.from(correctHexDigits(removeGrouping(digits)))) };
    });
}

/**
 * Reports the first missing or duplicate line, otherwise every line with a bad checksum. Returns null if all lines are
 * valid.
 */
export function describeLineFault(
  lines: readonly NumberedLine[],
  what: string,
  isRight: (bytes: Buffer, number: number) => boolean,
): string | null {
  const gap = lines.findIndex(({ number }, at) => number !== at + 1);
  if (gap >= 0)
    return (lines[gap]?.number ?? 0) > gap
      ? `line ${gap + 1} of the ${what} is missing, or its number is mistyped`
      : `the line after line ${gap} of the ${what} is a duplicate, or its number is mistyped`;
  const wrong = lines
    .filter(({ bytes, number }) => bytes === null || !isRight(bytes, number))
    .map(({ number }) => number);
  if (wrong.length === 0) return null;
  return wrong.length === 1
    ? `line ${wrong.join()} of the ${what} does not match its checksum: compare it with the printout`
    : `lines ${wrong.slice(0, 20).join(', ')} of the ${what} do not match their checksums: compare them with the printout`;
}
