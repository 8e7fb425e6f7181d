/**
 * gfsplit stores the share number only in the file name, so the code that reads a share file prepends the number to its
 * bytes.
 */

export const GFSPLIT_MARK = 'gfsplit.';

/** Returns "032" for `age.key.032`, or null if the name is not a gfsplit file name. */
export function gfsplitNumberOf(name: string): string | null {
  return /\.([0-2]\d\d)$/u.exec(name)?.[1] ?? null;
}

/** @param bytes overwritten if a new array is returned */
export function withGfsplitNumber<B extends Uint8Array>(name: string, bytes: B): B | Uint8Array<ArrayBuffer> {
  const number = gfsplitNumberOf(name);
  if (number === null) return bytes;
  const mark = Array.from(`${GFSPLIT_MARK}${number}`, (character) => character.charCodeAt(0));
  const numbered = new Uint8Array(mark.length + bytes.length);
  numbered.set(mark);
  numbered.set(bytes, mark.length);
  bytes.fill(0);
  return numbered;
}
