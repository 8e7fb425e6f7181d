// @needs 7z, sqlite3, zip
import { mkdirSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findRestorePoints } from '../../../electron/engine/detection/restore-points/find-restore-points.ts';
import { THIS_LAPTOP } from '../../../electron/engine/detection/restore-points/this-laptop.ts';
import { commandFolder, type CommandFolder } from '../../support/command-folder.ts';
import { flipped } from '../../support/damage.ts';
import { type Bench, makeBench } from '../../support/probe.ts';
import { proveIn, rowsOf } from '../../support/prove.ts';
import { ITEMS, LAMPS_SQL, PASSPHRASE, runIn, writeDocuments } from './conformance/sample.ts';

let here: CommandFolder;
let bench: Bench;
const at = (name: string): string => join(here.folder, name);
const splitOf = async (path: string) => (await findRestorePoints(path, THIS_LAPTOP)).copies.map(({ split }) => split);
const pack = (...argv: string[]): string => runIn(at('app'), argv);

beforeAll(() => {
  here = commandFolder({ RIGHT: PASSPHRASE, WRONG: 'another passphrase' });
  bench = makeBench({ archive_key: PASSPHRASE });
  writeDocuments(at('app/uploads'));
  symlinkSync('../../elsewhere', at('app/link'));
  pack('sqlite3', 'db.sqlite3', LAMPS_SQL);
  writeFileSync(at('app/settings.ini'), 'port = 80\n');
  pack('zip', '-ry', at('app.zip'), '.');
  pack('tar', '-czf', at('app.tar.gz'), '.');
});
afterAll(() => {
  here.remove();
  bench.remove();
});

describe('zip and 7z', () => {
  it.each([
    ['old.zip', ['zip', '-ry', '-P', PASSPHRASE]],
    ['aes.zip', ['7zz', 'a', '-snl', '-mem=AES256', `-p${PASSPHRASE}`]],
    ['hidden.7z', ['7zz', 'a', '-snl', '-mhe', `-p${PASSPHRASE}`]],
  ])('%s opens with its password only', async (name, argv) => {
    pack(...argv, at(name), '.');
    const { proof } = await proveIn(here, name, '--passphrase-env', 'RIGHT');
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(rowsOf(proof)).toMatchObject({ lamps: ITEMS, uploads: ITEMS });
    const wrong = await proveIn(here, name, '--passphrase-env', 'WRONG');
    expect(wrong.proof).toMatchObject({ outcome: 'fail', evidence: { fault: 'wrong-key' } });
    expect((await here.run('prove', name)).status).toBe(5);
  });

  it("reads a check's password from its secret, and is not verified without it or without 7-Zip", async () => {
    pack('7zz', 'a', '-snl', `-p${PASSPHRASE}`, at('check.7z'));
    const probe = { kind: 'backup', engine: '7z', at: at('check.7z'), level: 'restored' } as const;
    expect(await bench.probe({ ...probe, cipher: { secret: 'archive_key' } })).toMatchObject({ outcome: 'pass' });
    expect(await bench.probe(probe)).toMatchObject({ outcome: 'unknown', evidence: { reason: 'secret-missing' } });
    expect(await bench.probe(probe, { env: { PATH: '/nowhere' } })).toMatchObject({
      evidence: { reason: 'tool-missing' },
    });
  });

  it('fails for one changed bit, and opens inside gzip', async () => {
    pack('zip', '-0r', at('stored.zip'), 'uploads');
    const bytes = readFileSync(at('stored.zip'));
    writeFileSync(at('bit.zip'), flipped(bytes, bytes.indexOf(readFileSync(at('app/uploads/lamp-7.txt')))));
    expect((await proveIn(here, 'bit.zip')).proof).toMatchObject({ outcome: 'fail', evidence: { fault: 'damaged' } });
    pack('gzip', '-k', at('app.zip'));
    expect(rowsOf((await proveIn(here, 'app.zip.gz')).proof)).toMatchObject({ lamps: ITEMS });
  });
});

describe('a split file', () => {
  function split(folder: string, prefix: string, ...options: string[]): string {
    mkdirSync(at(folder));
    pack('split', ...options, at('app.tar.gz'), at(`${folder}/app.tar.gz${prefix}`));
    return at(`${folder}/app.tar.gz${prefix}`);
  }

  it.each([
    ['letters', '.', ['-b1000']],
    ['numbers', '.', ['-b1000', '-a3', '--numeric-suffixes=1']],
    ['widened', '.part-', ['-b30', '-d']],
  ])('with %s is one backup', async (folder, prefix, options) => {
    split(folder, prefix, ...options);
    const { proofs, proof } = await proveIn(here, folder);
    expect(proofs.map(({ outcome }) => outcome)).toEqual(['pass']);
    expect(rowsOf(proof)).toMatchObject({ lamps: ITEMS });
  });

  it.each(['00', '01', '02'])('fails without piece %s, in a restore test and in a check', async (piece) => {
    rmSync(`${split(`gap${piece}x`, '.part-', '-n3', '-d')}${piece}`);
    expect((await proveIn(here, `gap${piece}x`)).proof).toMatchObject({ evidence: { fault: 'cut-off' } });
    const probe = { kind: 'backup', engine: 'tar', at: at(`gap${piece}x`), level: 'restored' } as const;
    expect(await bench.probe(probe)).toMatchObject({ outcome: 'fail', evidence: { fault: 'cut-off' } });
  });

  it('has a fault if a piece in the middle is short', async () => {
    const prefix = split('short', '.', '-b1000');
    truncateSync(`${prefix}ab`, 500);
    expect(await splitOf(`${prefix}aa`)).toMatchObject([{ fault: { fault: 'cut-off' } }]);
  });

  it('is not confused with numbered backups', async () => {
    for (const day of ['01', '02', '04']) writeFileSync(at(`day.tar.gz.${day}`), readFileSync(at('app.tar.gz')));
    expect(await splitOf(at('day.tar.gz.01'))).toEqual([undefined]);
  });
});
