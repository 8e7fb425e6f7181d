/**
 * Implements the ssss diffusion layer. The product only needs to remove it, but tests that create shares need to apply
 * it.
 */
const ROUNDS = 32;
const DELTA = 0x9e3779b9;
const PASSES = 40;

export function diffuse(value: Buffer): void {
  const slices = toSlices(value);
  for (let at = 0; at < PASSES * value.length; at += 2) onSlice(slices, at, encipher);
  fromSlices(slices, value);
}

/** ssss exports its number as big-endian 16-bit words, least significant word first. An odd top byte comes last. */
function toSlices(value: Buffer): Buffer {
  const slices = Buffer.alloc(value.length);
  for (let at = 0; at + 1 < value.length; at += 2) {
    slices[at] = value[value.length - 2 - at] ?? 0;
    slices[at + 1] = value[value.length - 1 - at] ?? 0;
  }
  if (value.length % 2 === 1) slices[value.length - 1] = value[0] ?? 0;
  return slices;
}

function fromSlices(slices: Buffer, value: Buffer): void {
  for (let at = 0; at + 1 < value.length; at += 2) {
    value[value.length - 2 - at] = slices[at] ?? 0;
    value[value.length - 1 - at] = slices[at + 1] ?? 0;
  }
  if (value.length % 2 === 1) value[0] = slices[value.length - 1] ?? 0;
  slices.fill(0);
}

type Pair = [number, number];

/** Transforms the eight bytes that start at `at`, wrapping around at the end. */
function onSlice(bytes: Buffer, at: number, change: (pair: Pair) => Pair): void {
  const place = (offset: number): number => (at + offset) % bytes.length;
  const word = (offset: number): number =>
    (((bytes[place(offset)] ?? 0) << 24) |
      ((bytes[place(offset + 1)] ?? 0) << 16) |
      ((bytes[place(offset + 2)] ?? 0) << 8) |
      (bytes[place(offset + 3)] ?? 0)) >>>
    0;
  change([word(0), word(4)]).forEach((changed, half) => {
    for (let byte = 0; byte < 4; byte++) bytes[place(4 * half + byte)] = (changed >>> (24 - 8 * byte)) & 0xff;
  });
}

const mix = (value: number): number => (((value << 4) ^ (value >>> 5)) + value) >>> 0;

function encipher([left, right]: Pair): Pair {
  let sum = 0;
  for (let round = 0; round < ROUNDS; round++) {
    left = (left + ((mix(right) ^ sum) >>> 0)) >>> 0;
    sum = (sum + DELTA) >>> 0;
    right = (right + ((mix(left) ^ sum) >>> 0)) >>> 0;
  }
  return [left, right];
}
