// @needs sqlite3
/**
 * Tests that a system's rows, files and keys are checked against each other, within one backup and across the backups
 * in a folder.
 */
import { execFileSync } from 'node:child_process';
import { createCipheriv, createHmac, randomBytes } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RestoreTest } from '../../electron/contract/restore-test.ts';
import { commandFolder } from '../support/command-folder.ts';
import { makeBench } from '../support/probe.ts';
import { proveIn } from '../support/prove.ts';
import { filesWith } from '../support/secret-traces.ts';

const place = commandFolder();
const prove = (...words: string[]) => proveIn(place, ...words);
const shell = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: place.folder, stdio: 'pipe' });
const KEY = randomBytes(32);
const written = (bytes: Buffer): string => bytes.toString('base64').replaceAll('+', '-').replaceAll('/', '_');

function fernet(text: string): string {
  const head = Buffer.concat([Buffer.from('800000000069000000', 'hex'), randomBytes(16)]);
  const cipher = createCipheriv('aes-128-cbc', KEY.subarray(16), head.subarray(9));
  const signed = Buffer.concat([head, cipher.update(text), cipher.final()]);
  return written(Buffer.concat([signed, createHmac('sha256', KEY.subarray(0, 16)).update(signed).digest()]));
}

beforeAll(() => {
  shell(`sqlite3 app.db "CREATE TABLE notes(scan text, file_name text, deleted_at); CREATE TABLE audit_log(path text);
      INSERT INTO notes SELECT '/srv/store/' || value || '/private-scan.pdf', 'as-uploaded.pdf', NULL FROM generate_series(1, 5);
      INSERT INTO notes VALUES ('/srv/store/6/private-scan.pdf', NULL, '2020-01-01');
      INSERT INTO audit_log SELECT scan FROM notes;
      CREATE TABLE logins(password text); INSERT INTO logins VALUES ('${fernet('wick')}')"
    for n in 1 2 3 4 5; do mkdir -p up/$n; echo text > up/$n/private-scan.pdf; done`);
});
afterAll(() => {
  const traces = [...filesWith(place.data, 'private-scan'), ...filesWith(place.data, written(KEY))];
  place.remove();
  expect(traces).toEqual([]);
});

describe('in one backup', () => {
  function pack(name: string, folders: string, key = KEY): string {
    shell(`tar -czf uploads.tar.gz -C up ${folders}; echo "APP__FERNET_KEY='${written(key)}'" > .env
      tar -cf ${name} app.db uploads.tar.gz .env`);
    return name;
  }
  const nodesOf = ({ tree }: RestoreTest) => tree?.parts.map(({ name, outcome }) => `${name} ${outcome}`).slice(2);

  it('rows pass if all their files exist and the key decrypts them', async () => {
    const { proof } = await prove(pack('sound.tar', '.'));
    expect([proof.outcome, nodesOf(proof)]).toEqual(['pass', ['Rows and files pass', 'Key and database pass']]);
  });

  it('rows with missing files are counted in a warning, also in a runbook check', async () => {
    const { proof } = await prove(pack('lacking.tar', '1 2 3'));
    expect([proof.outcome, nodesOf(proof)?.[0]]).toEqual(['warn', 'Rows and files warn']);
    const bench = makeBench();
    const at = `${place.folder}/lacking.tar`;
    const checked = await bench
      .probe({ kind: 'backup', engine: 'tar', at, level: 'restored' })
      .finally(() => bench.remove());
    expect(checked.outcome).toBe('warn');
    expect(checked.summary).toContain('2 entries in notes.scan have a database row but no file (out of 5).');
  });

  it('a column with few matches is not treated as file names, and a wrong key causes a warning', async () => {
    const { proof } = await prove(pack('other.tar', '1 2', randomBytes(32)));
    expect([proof.outcome, nodesOf(proof)]).toEqual(['warn', ['Key and database warn']]);
  });

  it('reports that no files were found for a column whose name suggests file paths', async () => {
    shell(`sqlite3 bare.db "CREATE TABLE scans(file_path text); INSERT INTO scans SELECT value || '.pdf' FROM generate_series(1, 4)"
      tar -cf bare.tar bare.db`);
    const { proof } = await prove('bare.tar');
    expect(proof.outcome).toBe('pass');
    expect(proof.tree?.parts.at(-1)).toMatchObject({
      title: 'not compared',
      outcome: 'unknown',
      summary: 'The files for 4 entries in scans.file_path were not found in the opened backups.',
    });
  });

  it('an older database backup may refer to files that have since been deleted', async () => {
    shell(`cp app.db old.db; sqlite3 old.db "UPDATE notes SET deleted_at = NULL"; touch -d 2020-01-01 old.db
      tar -cf two.tar old.db app.db up`);
    expect((await prove('two.tar')).outcome).toBe('pass');
  });
});

describe('across the backups of a folder', () => {
  it('files may span several archives, and the logged database test warns about missing ones', async () => {
    shell('mkdir nas; cp app.db nas; tar -cf nas/first.tar -C up 1 2 3; tar -cf nas/second.tar -C up 4 5');
    expect((await prove('nas')).outcome).toBe('pass');
    shell('rm nas/second.tar');
    const { outcome, proofs } = await prove('nas');
    const warned = proofs.filter((proof) => proof.outcome === 'warn');
    expect([outcome, warned.map(({ copy, tree }) => [copy.name, tree?.outcome])]).toEqual([
      'warn',
      [['app.db', 'warn']],
    ]);
    expect((await place.run('prove', 'nas', '--no-save')).stdout).toContain('2 of 2 backups passed, 1 with warnings.');
    const listed = z
      .object({ proofs: z.array(RestoreTest) })
      .parse((await place.run('prove', '--list', '--json')).json());
    expect(listed.proofs.filter(({ id }) => id === warned[0]?.id)).toEqual(warned);
  });

  it('the database of an application may be a backup of its own', async () => {
    shell(`mkdir -p vault vw/sends; echo a > vw/rsa_key.pem; echo a > vw/sends/a; tar -cf vault/files.tar vw`);
    expect((await prove('vault')).outcome).toBe('warn');
    shell('sqlite3 vault/vault.db "CREATE TABLE ciphers AS SELECT 1; CREATE TABLE attachments(id, cipher_uuid)"');
    expect((await prove('vault')).outcome).toBe('pass');
  });

  it('another full backup of the system does not mask missing files', async () => {
    shell('mkdir both; tar -cf both/live.tar app.db up/1 up/2 up/3; tar -cf both/test.tar app.db up');
    const { proofs } = await prove('both');
    expect(proofs.map(({ copy, outcome }) => `${copy.name} ${outcome}`).toSorted()).toEqual([
      'live.tar warn',
      'test.tar pass',
    ]);
  });
});
