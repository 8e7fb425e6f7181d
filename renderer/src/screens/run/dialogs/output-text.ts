/** Helpers for paging, colouring and searching stored output. */
import type { GlyphTone } from '../../../components/Glyph.tsx';
import { toPlainLines } from '../../../plain-lines.ts';

export const PAGE_BYTES = 128 * 1024;
export const MAX_MATCHES = 1000;
const LINE_FEED = 10;
/** Lines longer than this are split at the page boundary. */
const LINE_BYTES = 8 * 1024;

/**
 * Returns the byte range of the complete lines in a page. Adjacent pages start or end at these offsets, so nothing is
 * lost.
 */
export function wholeLines(bytes: Uint8Array, cut: { start: boolean; end: boolean }): [from: number, to: number] {
  const first = bytes.subarray(0, LINE_BYTES).indexOf(LINE_FEED) + 1;
  const last = bytes.lastIndexOf(LINE_FEED) + 1;
  return [cut.start ? first : 0, cut.end && last > 0 && bytes.length - last < LINE_BYTES ? last : bytes.length];
}

const COLOUR_CHANGE = new RegExp(`${String.fromCharCode(27)}\\[([\\d;]*)m`, 'u');
/** ANSI colours are mapped to theme colours so that output is always legible. */
const TONES: readonly (GlyphTone | null)[] = [null, 'red', 'green', 'amber', 'blue', 'violet', 'blue'];

function toneAfter(before: GlyphTone | null, codes: string): GlyphTone | null {
  let tone = before;
  for (const code of codes.split(';').map(Number)) {
    if (code === 38 || code === 48) return null; // The remaining numbers are colour arguments, not SGR codes.
    if (code === 0 || (code >= 30 && code <= 39) || (code >= 90 && code <= 97)) tone = TONES[code % 10] ?? null;
  }
  return tone;
}

export function colouredPieces(output: string): { text: string; tone: GlyphTone | null }[] {
  let tone: GlyphTone | null = null;
  return output.split(COLOUR_CHANGE).flatMap((part, index) => {
    if (index % 2 === 0) return part === '' ? [] : [{ text: toPlainLines(part), tone }];
    tone = toneAfter(tone, part);
    return [];
  });
}

/** Searches the full output case-insensitively, and returns the matching lines with their line numbers. */
export async function searchOutput(
  read: (offset: number) => Promise<{ bytes: Uint8Array; size: number }>,
  words: string,
  signal: AbortSignal,
): Promise<string[]> {
  const wanted = words.toLowerCase();
  const found: string[] = [];
  let offset = 0;
  let number = 1;
  while (!signal.aborted && found.length < MAX_MATCHES) {
    const { bytes, size } = await read(offset);
    const [, to] = wholeLines(bytes, { start: false, end: offset + bytes.length < size });
    const lines = toPlainLines(new TextDecoder().decode(bytes.subarray(0, to))).split('\n');
    for (const [index, line] of lines.entries())
      if (line.toLowerCase().includes(wanted)) found.push(`${number + index}: ${line}`);
    number += lines.length - 1;
    offset += to;
    if (to === 0 || offset >= size) break;
  }
  return found.slice(0, MAX_MATCHES);
}
