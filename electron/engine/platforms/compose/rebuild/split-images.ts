/** An engine receives a whole archive before it unpacks the layers, one by one. Two archives use two processors. */

/** The share of bytes that may be sent twice, because both archives need a layer. */
const MAX_REPEATED = 0.03;
/** Keeps the images that share large layers together. */
const COST_OF_ADDED_BYTE = 10;

/** @param sizeOf Counts a shared layer once. */
export function splitImages<Image>(images: readonly Image[], sizeOf: (some: readonly Image[]) => number): Image[][] {
  const first: Image[] = [];
  const second: Image[] = [];
  for (const image of images.toSorted((a, b) => sizeOf([b]) - sizeOf([a]))) {
    const costIn = (part: Image[]): number => {
      const before = sizeOf(part);
      return before + COST_OF_ADDED_BYTE * (sizeOf([...part, image]) - before);
    };
    (costIn(first) <= costIn(second) ? first : second).push(image);
  }
  const isCheap = sizeOf(first) + sizeOf(second) <= (1 + MAX_REPEATED) * sizeOf(images);
  return second.length > 0 && isCheap ? [first, second] : [[...images]];
}
