/** A sheet's wrapped key may be in a second image, which is then joined to the preceding file. */
import type { ShareInput } from '../quorum/quorum.ts';
import { CODE_LABELS } from './read-sheet.ts';

const ONLY_KEY_CODES = new RegExp(`^(?:(?:${CODE_LABELS.W}|${CODE_LABELS.K})\\d+:[0-9A-F]+\\s*)+$`, 'u');

export function joinPages(inputs: readonly ShareInput[]): ShareInput[] {
  const joined: ShareInput[] = [];
  for (const input of inputs) {
    const before = joined.at(-1);
    if (before === undefined || !ONLY_KEY_CODES.test(Buffer.from(input.bytes).toString('latin1'))) joined.push(input);
    else {
      joined[joined.length - 1] = { ...before, bytes: Buffer.concat([before.bytes, Buffer.from('\n'), input.bytes]) };
      before.bytes.fill(0);
      input.bytes.fill(0);
    }
  }
  return joined;
}
