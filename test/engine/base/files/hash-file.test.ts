import { hash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hashFile, SMALL_FILE_BYTES } from '../../../../electron/engine/base/files/hash-file.ts';

it.each([0, 1, 1000, SMALL_FILE_BYTES - 1, SMALL_FILE_BYTES])(
  'hashes all of %i bytes, also when the file has changed since it was listed',
  async (size) => {
    const folder = mkdtempSync(join(tmpdir(), 'hash-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'file');
    const bytes = randomBytes(size);
    writeFileSync(path, bytes);
    for (const listed of [{}, { size }, { size: size + 1 }, { size: Math.max(0, size - 1) }])
      expect(await hashFile(path, listed)).toEqual({ sha256: hash('sha256', bytes), size });
  },
);
