// @needs sshd
/** A target asks the relay for more than restic would. OpenSSH's server is started without its own read-only mode. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pipeline } from 'node:stream/promises';
import { beforeEach, expect, it } from 'vitest';
import { filterSftpRequests } from '../../../electron/engine/backups/target-restore/sftp-filter.ts';
import { commandFolder } from '../../support/command-folder.ts';

let folder: string;
let repository: string;

beforeEach(() => {
  const cli = commandFolder();
  folder = cli.folder;
  repository = join(folder, 'repository');
  mkdirSync(join(repository, 'keys'), { recursive: true });
  writeFileSync(join(repository, 'config'), 'sealed');
  writeFileSync(join(folder, 'private'), 'of this laptop');
  symlinkSync(join(folder, 'private'), join(repository, 'keys/ab12'));
  return () => cli.remove();
});

const number = (value: number): Buffer => Buffer.from(value.toString(16).padStart(8, '0'), 'hex');
const withLength = (...parts: Buffer[]): Buffer => Buffer.concat([number(Buffer.concat(parts).length), ...parts]);
const request = (type: number, ...fields: Buffer[]): Buffer => withLength(Buffer.of(type), number(1), ...fields);
const text = (value: string): Buffer => withLength(Buffer.from(value));
const open = (path: string, flags: number): Buffer => request(3, text(path), number(flags), number(0));

/** Returns what the server has answered, and why a request was refused. */
async function ask(...requests: Buffer[]): Promise<{ answers: string; refusal: unknown }> {
  const server = spawn('/usr/lib/openssh/sftp-server');
  let answers = '';
  server.stdout.on('data', (bytes: Buffer) => (answers += bytes.toString('latin1')));
  async function* client(): AsyncGenerator<Buffer> {
    yield Buffer.concat([withLength(Buffer.of(1), number(3)), ...requests]);
    await expect.poll(() => answers).toContain('sealed');
  }
  const closed = once(server, 'close');
  const filtered = filterSftpRequests(client(), { path: repository, isLocal: true });
  const refusal = await pipeline(filtered, server.stdin).catch((thrown: unknown) => thrown);
  await closed;
  return { answers, refusal };
}

const READ_FIRST_HANDLE = request(5, withLength(number(0)), number(0), number(0), number(100));

it("reads the repository's files", async () => {
  const { answers, refusal } = await ask(open(join(repository, 'config'), 1), READ_FIRST_HANDLE);
  expect([answers, refusal]).toEqual([expect.stringContaining('sealed'), undefined]);
});

it.each([
  ['truncate a file', () => open(join(repository, 'config'), 0x12)],
  ['remove a file', () => request(13, text(join(repository, 'config')))],
  ['rename a file', () => request(18, text(join(repository, 'config')), text(join(repository, 'data')))],
  ['read a neighbour', () => open(join(folder, 'private'), 1)],
  ['read through ..', () => open(`${repository}/keys/../../private`, 1)],
  ['read through a link', () => open(join(repository, 'keys/ab12'), 1)],
  ['list the parent folder', () => request(11, text(folder))],
])('refuses to %s', async (_what, make) => {
  const { answers, refusal } = await ask(make(), READ_FIRST_HANDLE);
  expect(refusal).toMatchObject({ name: 'RefusedRequest' });
  expect(answers).not.toContain('private');
  expect(readFileSync(join(repository, 'config'), 'utf8')).toBe('sealed');
});
