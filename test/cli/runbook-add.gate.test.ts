/** Tests adding, signing, changing, updating and removing the user's own runbooks. */
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { AddedRunbooks, AddPlan } from '../../electron/contract/added-runbooks.ts';
import { SignatureState } from '../../electron/contract/runbook.ts';
import { ROOT } from '../integration/command-line.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const BACKUP = 'backup/wiki-2026-10-01T0200Z.tar.gz';
const SCRIPT = wikiStep('script', "kind: run\nrun: ['{{runbook_dir}}/my script.sh']");
let here: CommandFolder;
const at = (name: string): string => join(here.folder, name);

beforeEach(() => {
  here = commandFolder({ PASS: 'four quiet words here' });
  cpSync(join(ROOT, 'docs/examples/wiki'), at('wiki'), { recursive: true });
  chmodSync(here.write('wiki/my script.sh', '#!/bin/sh\necho hello\n'), 0o755);
});
afterEach(() => here.remove());

function writeBook(id: string, body: string, front = ''): string {
  return here.write(`wiki/${id}.runbook.md`, wikiRunbook(`## Work\n${body}`, front).replace('wiki-restore', id));
}

async function add(...argv: string[]) {
  const answer = await here.run('runbook', 'add', ...argv, '--json');
  const { added, files } = z.object({ added: AddedRunbooks, files: AddPlan.shape.files }).parse(answer.json());
  const [{ id, path } = { id: null, path: '' }] = added.runbooks;
  return { ...added, id: id ?? '', folder: dirname(path), files: files.map((file) => file.path) };
}

async function signatureOf(id: string): Promise<SignatureState> {
  return z.object({ signature: SignatureState }).parse((await here.run('runbook', 'show', id, '--json')).json())
    .signature;
}

it("copies a runbook with only the files it refers to, and preserves the backup's age", async () => {
  utimesSync(at(`wiki/${BACKUP}`), 1_000_000, 1_000_000);
  const { files, folder, signature } = await add('wiki/wiki.runbook.md');
  expect(files).toEqual(['backup/SHA256SUMS', BACKUP, 'contacts.yaml', 'wiki.runbook.md']);
  expect(statSync(join(folder, BACKUP)).mtimeMs).toBe(1_000_000_000);
  expect(signature.state).toBe('unsigned');
});

it('a copy is signed and runs without its original, with what it includes, calls and starts', async () => {
  here.write('wiki/shared.md', SCRIPT);
  writeBook('inner', '\n```yaml include\nfile: shared.md\n```\n');
  const outer = writeBook('outer', wikiStep('call', 'kind: call\nrunbook: inner'));
  await add(outer);
  rmSync(at('wiki'), { recursive: true });
  expect((await add(outer, '--sign')).signature.state).toBe('signed');
  expect((await here.run('rehearse', 'outer', '--operator', 'Kim')).status).toBe(0);
});

it('a link stays signed after a new backup but not a script edit, and its folder is never written', async () => {
  const before = readdirSync(at('wiki'));
  const { id } = await add('wiki', '--link', '--sign');
  here.write('wiki/backup/wiki-2026-10-02T0200Z.tar.gz', 'newer');
  appendFileSync(at('wiki/backup/SHA256SUMS'), 'more\n');
  expect((await signatureOf(id)).state).toBe('signed');
  appendFileSync(at('wiki/my script.sh'), 'echo more\n');
  expect(await signatureOf(id)).toMatchObject({
    state: 'altered',
    reason: expect.stringContaining('my script.sh was changed'),
  });
  expect(await add('wiki', '--sign')).toMatchObject({ linked: true, signature: { state: 'signed' } });
  expect((await here.run('runbook', 'remove', id)).status).toBe(0);
  expect((await here.run('runbook', 'show', id)).status).toBe(3);
  expect(readdirSync(at('wiki'))).toEqual(before);
});

it('a link that was changed is signed again by signing its folder', async () => {
  const { id } = await add('wiki', '--link', '--sign');
  appendFileSync(at('wiki/my script.sh'), 'echo more\n');
  await here.run('runbook', 'sign', at('wiki'));
  expect((await signatureOf(id)).state).toBe('signed');
  appendFileSync(at('wiki/my script.sh'), 'echo and more\n');
  expect((await signatureOf(id)).state).toBe('altered');
});

it('lists a link whose original is gone as invalid', async () => {
  await add('wiki', '--link');
  rmSync(at('wiki'), { recursive: true });
  expect((await here.run('runbook', 'list')).stdout).toContain(
    `invalid: The runbook at ${at('wiki')} no longer exists.`,
  );
});

it('an update and a removal leave what a run wrote beside the copy', async () => {
  const { folder } = await add(writeBook('own', SCRIPT));
  writeFileSync(join(folder, 'before-restore.dump'), 'the only copy');
  expect((await add(writeBook('own', wikiStep('ask', 'kind: manual\nconfirm: Done.')))).folder).toBe(folder);
  expect(existsSync(join(folder, 'my script.sh'))).toBe(false);
  await here.run('rehearse', 'own', '--operator', 'Kim');
  expect(errorOf(await here.run('runbook', 'remove', 'own', '--json')).message).toContain('is still open');
  await here.run('abort', 'last', '--reason', 'Enough', '--by', 'Kim');
  await here.run('runbook', 'remove', 'own');
  expect(readdirSync(folder)).toEqual(['before-restore.dump']);
});

it.each([
  ['an error', () => writeBook('own', wikiStep('odd', 'kind: rnu')), /own\.runbook\.md:\d+:\d+: error/u],
  ['a taken id', () => writeBook('first-drill', SCRIPT), /:3:1: error The id first-drill is already used/u],
  ['a folder without runbooks', () => 'wiki/backup', /No runbook was found in/u],
  ['a file that is not there', () => 'gone.runbook.md', /does not exist/u],
  ['the folder around the data folder', () => '.', /contains the Blackstart data folder/u],
  [
    'a copy of a secret',
    () => writeBook('own', SCRIPT, 'secrets: { key: { sources: [{ file: table.yaml }] } }\n'),
    /table\.yaml contains a secret/u,
  ],
  [
    'a copy that would miss a file',
    () => writeBook('own', wikiStep('cat', 'kind: run\nrun: [cat, ../above.txt]')),
    /above\.txt is outside/u,
  ],
])('refuses %s', async (_what, path, said) => {
  here.write('above.txt', '');
  const { status, stdout, stderr } = await here.run('runbook', 'add', path());
  expect(stdout + stderr).toMatch(said);
  expect([3, 4]).toContain(status);
  expect(existsSync(join(here.data, 'added'))).toBe(false);
});

it('reads the roles of an added runbook, and warns if a new person has a different one', async () => {
  await add(writeBook('own', SCRIPT, 'roles: { wiki-owner: {} }\n'));
  const { stdout } = await here.run('people', 'enroll', 'Kim', '--role', 'wiki-onwer', '--passphrase-env', 'PASS');
  expect(stdout).toContain('uses the role wiki-onwer. Did you mean wiki-owner?');
});

it.each([[[]], [['--link']]])('a file that is re-added with others is not reported as a duplicate: %j', async (how) => {
  const inner = writeBook('inner', wikiStep('say', "kind: run\nrun: ['true']"));
  const calling = wikiStep('go', 'kind: call\nrunbook: inner');
  await add(inner, ...how);
  await add(writeBook('first', calling), ...how);
  await add(writeBook('second', calling), ...how);
  const listed = async (): Promise<string[]> =>
    z
      .object({ runbooks: z.array(z.object({ id: z.string(), error: z.string().nullable() })) })
      .parse((await here.run('runbook', 'list', '--json')).json())
      .runbooks.flatMap(({ id, error }) => (/^(?:inner|first|second)$/u.test(id) ? (error ?? id) : []))
      .sort();
  expect(await listed()).toEqual(['first', 'inner', 'second']);
  await add('wiki', '--link', '--sign');
  await add(inner, '--link');
  expect([await listed(), (await signatureOf('inner')).state]).toEqual([['first', 'inner', 'second'], 'signed']);
  await here.run('runbook', 'remove', 'wiki');
  expect(await listed()).toEqual(['inner']);
});

it('does not take a file in the folder of --runbooks for its own duplicate', async () => {
  const path = writeBook('own', SCRIPT);
  expect((await add(path, '--runbooks', 'wiki')).id).toBe('own');
  cpSync(path, at('wiki/twin.runbook.md'));
  const { stdout, stderr } = await here.run('runbook', 'add', 'wiki/twin.runbook.md', '--runbooks', 'wiki');
  expect(stdout + stderr).toContain('already used by');
});
