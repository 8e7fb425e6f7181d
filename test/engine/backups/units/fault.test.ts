import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { BackupFault } from '../../../../electron/contract/readiness.ts';
import { runProbe } from '../../../../electron/engine/checks/readiness/run-probe.ts';
import { makeBench, type Bench } from '../../../support/probe.ts';
import type { BackupSpec } from '../../../../electron/engine/backups/core/spec.ts';

const BEGINNING = '--\n-- PostgreSQL database dump\n--\n\n';
const END = '--\n-- PostgreSQL database dump complete\n--\n\n';
const WHOLE = `${BEGINNING}CREATE TABLE orders (id int);\n${END}`;
const OTHER_SHA256 = 'ab'.repeat(32);

let bench: Bench;
beforeEach(() => void (bench = makeBench()));
afterEach(() => bench.remove());

function check(name: string, content: string | Buffer, more: Partial<BackupSpec> = {}, hidesData = false) {
  writeFileSync(join(bench.folder, name), content);
  const probe: BackupSpec = { kind: 'backup', engine: 'postgres-plain', at: name, level: 'listed', ...more };
  return runProbe(probe, { ...bench.context(), hidesData });
}

describe.each(['shop.dump', 'shop-empty.dump', 'cut off.dump', 'archive (GLACIER) was deleted.dump'])(
  'the fault of a file named %s',
  (name) => {
    it.each<[BackupFault, string, string | Buffer, Partial<BackupSpec>]>([
      ['empty', 'without a byte', '', {}],
      ['empty', 'with nothing in its gzip', gzipSync(''), {}],
      ['cut-off', 'without its last line', `${BEGINNING}CREATE TABLE orders (id int);\n`, {}],
      ['cut-off', 'with half of its gzip', gzipSync(WHOLE).subarray(0, 40), {}],
      ['damaged', 'with another checksum', WHOLE, { sha256: OTHER_SHA256 }],
      ['damaged', 'that only talks of an empty dump', 'error: the dump is empty and cut off', {}],
      ['unproven', 'that must be intact and has no checksum', WHOLE, { level: 'intact' }],
      ['wrong-key', 'that is encrypted, with no key given', `Salted__${'x'.repeat(40)}`, {}],
    ])('is %s for one %s', async (fault, _what, content, more) => {
      expect(await check(name, content, more)).toMatchObject({ outcome: 'fail', evidence: { fault } });
    });

    it('is not verified without an entry in the checksum file, and corrupt on a mismatch', async () => {
      for (const [listed, fault] of [
        ['other.dump', 'unproven'],
        [name, 'damaged'],
      ]) {
        writeFileSync(join(bench.folder, 'SHA256SUMS'), `${OTHER_SHA256}  ${listed}\n`);
        expect(await check(name, WHOLE, { sums: 'SHA256SUMS' })).toMatchObject({
          outcome: 'fail',
          evidence: { fault },
        });
      }
    });
  },
);

describe('the content of a corrupt file', () => {
  it.each([
    ['rows at its beginning', '7\tAda Okafor\t91000\n'],
    ['rows that begin like our own words', 'the message of Ada Okafor\n'],
    ['a row that looks like an error', 'payment failed\tAda Okafor\n'],
    ['rows before the dump', `7\tAda Okafor\n${WHOLE}`],
    ['a command of psql', `${BEGINNING}\\! echo Ada Okafor\n${END}`],
    ['a second command of psql on one line', `${BEGINNING}\\echo done \\! echo Ada Okafor\n${END}`],
  ])('is quoted only where data may be shown: %s', async (_what, content) => {
    expect((await check('a.sql', content)).summary).toContain('Ada Okafor');
    const hidden = await check('a.sql', content, {}, true);
    expect(hidden).toMatchObject({ outcome: 'fail', evidence: { fault: 'damaged' } });
    expect(JSON.stringify(hidden)).not.toContain('Okafor');
  });

  it('is always quoted when it is the message of the dump program', async () => {
    expect((await check('a.sql', 'pg_dump: error: no route\n', {}, true)).summary).toContain('no route');
  });
});
