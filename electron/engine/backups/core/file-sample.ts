/**
 * Takes an evenly spaced sample of each file group, so that a few hundred uploads are not drowned out by thousands of
 * source files.
 */
import { groupOfFile, RANSOM_NOTES, READMES } from '../names/file-groups.ts';

const MAX_PER_GROUP = 128;
/** Smaller files are too short for an entropy test. */
export const SMALLEST_SAMPLED = 96;

export interface SampledFile {
  name: string;
  head: Buffer;
}

export class FileSample<Item> {
  /** Every `step`th file in a group is sampled. */
  readonly #groups = new Map<string, { seen: number; step: number; items: Item[] }>();

  /** Returns the list to add the file to, or null if the file is not sampled. */
  offer(name: string, size: number): Item[] | null {
    const key = groupOfFile(name);
    if (size < (key === RANSOM_NOTES || key === READMES ? 1 : SMALLEST_SAMPLED)) return null;
    const group = this.#groups.get(key) ?? { seen: 0, step: 1, items: [] };
    if (group.seen === 0) this.#groups.set(key, group);
    const index = group.seen++;
    if (index % group.step === 0 && group.items.length === MAX_PER_GROUP) {
      group.items = group.items.filter((_, kept) => kept % 2 === 0);
      group.step *= 2;
    }
    return index % group.step === 0 ? group.items : null;
  }

  items(): Item[] {
    return [...this.#groups.values()].flatMap(({ items }) => items);
  }
}
