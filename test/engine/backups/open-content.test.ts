/** An open file still uses disk space after it is deleted, and on Windows it can block the removal of its folder. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { openContent } from '../../../electron/engine/backups/layers/open-content.ts';
import { openFilesIn } from '../../support/open-files.ts';
import { makeBench } from '../../support/probe.ts';

const bench = makeBench();
afterAll(() => bench.remove());
/** Larger than a stream's read-ahead buffer. */
const LARGE = randomBytes(6 * 1024 * 1024);

it.each([
  ['plain', LARGE],
  ['gzip', gzipSync(LARGE, { level: 0 })],
])('closes a %s backup that is abandoned without being read', async (name, bytes) => {
  const path = join(bench.folder, name);
  writeFileSync(path, bytes);
  const { content } = await openContent(path, bench.context());
  expect(openFilesIn(bench.folder)).toContain(path);
  content.destroy();
  await expect.poll(() => openFilesIn(bench.folder)).not.toContain(path);
});
