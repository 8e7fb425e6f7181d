import { expect, it } from 'vitest';
import { splitImages } from '../../../electron/engine/platforms/compose/rebuild/images.ts';

/** Each letter is a layer, and a capital is a large one. */
const sizeOf = (images: readonly string[]): number =>
  [...new Set(images.join(''))].reduce((sum, layer) => sum + (/[A-Z]/u.test(layer) ? 100 : 1), 0);

it.each([
  ['aA aB aC aD', ['aA aC', 'aB aD']],
  ['Aa Ab Bc', ['Aa Ab', 'Bc']],
  ['AB AC', ['AB AC']],
  ['A', ['A']],
])('loads the images %s as %j, so that no large layer is sent twice', (images, archives) => {
  expect(splitImages(images.split(' '), sizeOf).map((part) => part.join(' '))).toEqual(archives);
});
