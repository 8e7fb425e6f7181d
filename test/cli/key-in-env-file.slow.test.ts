// @needs sqlite3
/** Tests application keys that are stored among other variables in a `.env` file. */
import { execFileSync } from 'node:child_process';
import { createCipheriv } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseSecretsFile } from '../../electron/engine/base/files/env-file.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';

const KEY = '7c'.repeat(32);
let cli: CommandFolder;
beforeEach(() => {
  cli = commandFolder();
});
afterEach(() => cli.remove());

function save(keyFile: string) {
  const nonce = Buffer.alloc(12, 5);
  const cipher = createCipheriv('aes-256-gcm', Buffer.from(KEY, 'hex'), nonce);
  const sealed = Buffer.concat([nonce, cipher.update('mail password'), cipher.final(), cipher.getAuthTag()]);
  const sql = `CREATE TABLE mail (token); INSERT INTO mail VALUES ('${sealed.toString('base64')}')`;
  execFileSync('sqlite3', ['blog.db', sql], { cwd: cli.folder });
  cli.write('.env', `# SEAL_KEY=${'00'.repeat(32)}\r\nDEBUG=0\r\nexport SEAL_KEY="${KEY}" # since May\r\n`);
  return cli.run(
    'prove',
    'blog.db',
    '--save',
    '--no-rehearse',
    '--name',
    'blog',
    '--json',
    '--app-key',
    `mail.token=${keyFile}`,
  );
}

it('finds the variable that decrypts the column, and the saved runbook reads it from that file', async () => {
  const saved = await save('.env');
  expect(saved.status, saved.stderr).toBe(0);
  const text = readFileSync(join(cli.folder, 'blog.system.yaml'), 'utf8');
  expect([text.includes('variable: SEAL_KEY'), text.includes(KEY)]).toEqual([true, false]);
  expect((await cli.run('ready', 'blog-restore', '--json')).json()).toMatchObject({ state: 'READY' });
  cli.write('.env', `OTHER_KEY=${KEY}\n`);
  expect((await cli.run('ready', 'blog-restore', '--json')).json()).toMatchObject({ state: 'NEEDS_VERIFICATION' });
});

it('reports that the named variable is not in the file', async () => {
  expect(errorOf(await save('.env#APP_KEY')).message).toContain('Variable APP_KEY is not set in');
});

it('reads each value exactly', () => {
  const text = `\ufeffA=x#y;\nB='one\nC=two $x'\nD="a\\"b\\nc"\nE=old\n export E = new, # note\n`;
  expect(Object.fromEntries(parseSecretsFile(Buffer.from(text)))).toEqual({
    A: 'x#y;',
    B: 'one\nC=two $x',
    D: 'a"b\nc',
    E: 'new,',
  });
});

it("keeps a backslash in a shell's file, where Compose would read an escape", () => {
  const read = (text: string) => parseSecretsFile(Buffer.from(text)).get('KEY');
  expect(read(String.raw`export KEY="a\tb"`)).toBe(String.raw`a\tb`);
  expect(read(String.raw`KEY="a\tb"`)).toBe('a\tb');
});
