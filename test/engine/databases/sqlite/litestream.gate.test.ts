// @needs lz4
/**
 * The 0.5 replica was written by Litestream 0.5.10. The 0.3 replica is assembled by test code from files that SQLite
 * writes.
 */
import { cpSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findProgramPath } from '../../../../electron/engine/base/tool/find-program.ts';
import { GENERATION, writeLitestreamReplica } from '../../../support/litestream-replica.ts';
import { makeBench } from '../../../support/probe.ts';
import { type FileProof, proveAs } from '../../../support/prove-file.ts';

const bench = makeBench();
const at = (...names: string[]): string => join(bench.folder, ...names);
afterAll(() => bench.remove());

function proveChanged(name: string, change: (folder: string) => void): Promise<FileProof> {
  rmSync(at('changed'), { recursive: true, force: true });
  cpSync(at(name), at('changed'), { recursive: true });
  change(at('changed'));
  return proveAs(bench, 'litestream', 'changed');
}

describe('a Litestream 0.3 replica', () => {
  /** Three segments for each of the two WALs. */
  let segments: string[];
  beforeAll(() => {
    segments = writeLitestreamReplica(at('old'), bench.folder, 3);
  });
  const removing =
    (...indexes: number[]) =>
    (folder: string) =>
      indexes.forEach((index) => rmSync(join(folder, segments[index] ?? '')));

  it('is restored up to its last change, and leaves nothing behind', async () => {
    expect(await proveAs(bench, 'litestream', 'old')).toMatchObject({ outcome: 'pass', rows: { lamps: 6 } });
    expect(readdirSync(at('data', 'scratch'))).toEqual([]);
  });

  it.each([
    ['without a WAL', removing(0, 1, 2)],
    ['without a segment inside a WAL', removing(4)],
    ['without its snapshot', (folder: string) => rmSync(join(folder, GENERATION, 'snapshots'), { recursive: true })],
    ['with a segment that is cut', (folder: string) => truncateSync(join(folder, segments[5] ?? ''), 30)],
  ])('fails %s', async (_, change) => {
    expect((await proveChanged('old', change)).outcome).toBe('fail');
  });
});

describe('a Litestream 0.5 replica', () => {
  const THIRD = 'ltx/0/0000000000000003-0000000000000003.ltx';
  beforeAll(() => {
    const made = fileURLToPath(new URL('../../../fixtures/litestream-replica', import.meta.url));
    cpSync(made, at('new'), { recursive: true });
  });

  it('fails for a gap, and is not verified without its program', async () => {
    expect((await proveChanged('new', (folder) => rmSync(join(folder, THIRD)))).outcome).toBe('fail');
    expect(await proveAs(bench, 'litestream', 'new', { env: { PATH: at('nowhere') } })).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'tool-missing', level: 'listed' },
    });
  });

  // Debian does not package Litestream.
  it.runIf(findProgramPath('litestream', bench.context().env) !== null)('is restored by its program', async () => {
    expect(await proveAs(bench, 'litestream', 'new')).toMatchObject({ outcome: 'pass', rows: { t: 4 } });
    for (const size of [50, 150, 210])
      expect((await proveChanged('new', (folder) => truncateSync(join(folder, THIRD), size))).outcome).toBe('fail');
  });
});
