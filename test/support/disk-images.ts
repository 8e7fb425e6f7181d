/** The smallest disk images with a two-level allocation table. All entries of the first level point to one table. */

/** @param bits The cluster size, as a power of two. */
export function qcow2({ bits = 9, entries = 1 } = {}): Buffer {
  const cluster = 2 ** bits;
  const second = cluster * (1 + Math.ceil((entries * 8) / cluster));
  const image = Buffer.alloc(second + 2 * cluster);
  image.write('QFI\xfb\0\0\0\x03', 'latin1');
  image.writeUInt32BE(bits, 20);
  image.writeUInt32BE(entries, 36);
  image.writeBigUInt64BE(BigInt(cluster), 40);
  for (let entry = 0; entry < entries; entry += 1) image.writeBigUInt64BE(BigInt(second), cluster + entry * 8);
  image.writeBigUInt64BE(BigInt(second + cluster), second);
  return image;
}

export function sparseVmdk(): Buffer {
  const image = Buffer.alloc(5 * 512);
  image.write('KDMV');
  for (const [at, value] of Object.entries({ 12: 128, 20: 1, 44: 128, 56: 2, 1024: 3, 1536: 4 }))
    image.writeUInt32LE(value, Number(at));
  image.write('parentFileNameHint="base.vmdk"\n', 512);
  return image;
}
