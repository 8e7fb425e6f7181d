// @needs age
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { Credential, CredentialsView, DeviceKeyView } from '../../electron/contract/credentials.ts';
import { BLACKSTART, ReadyAnswer, RunAnswer, type CommandResult } from '../integration/command-line.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { openedByAge } from '../support/open-by-age.ts';
import { filesWith } from '../support/secret-traces.ts';
import { TEXTS } from '../support/texts.ts';

const VAULT = 'under the harbour wall';
const DEVICE = 'four slow grey herons';
const MARKER = 'wJalrXUtnFEMI-marker-value';

let here: CommandFolder;
beforeEach(() => {
  // Make the keyring unreachable, regardless of what the machine provides.
  here = commandFolder({ DBUS_SESSION_BUS_ADDRESS: 'unix:path=/nowhere', PLACE_OF_VALUE: MARKER });
  here.write('vault-passphrase', `${VAULT}\n`);
  here.write('device-passphrase', `${DEVICE}\n`);
  here.write('value', `${MARKER}\n`);
});
afterEach(() => here.remove());

const run = async (...argv: string[]): Promise<CommandResult> => here.run(...argv);
const OPEN_VAULT = ['--vault-passphrase-file', 'vault-passphrase'];
const OPEN_KEY = ['--device-passphrase-file', 'device-passphrase'];

async function good(...argv: string[]): Promise<CommandResult> {
  const result = await run(...argv);
  expect(result.status, result.stderr).toBe(0);
  return result;
}

describe('vault', () => {
  it('stores a value from a file, a variable or stdin, lists only names, and deletes', async () => {
    await good('credentials', 'set', 'blackstart/one', '--value-file', 'value', '--by', 'Priya Raman', ...OPEN_VAULT);
    await good('credentials', 'set', 'blackstart/two', '--value-env', 'PLACE_OF_VALUE', ...OPEN_VAULT);
    const piped = spawnSync(
      BLACKSTART,
      ['credentials', 'set', 'blackstart/three', '--value-stdin', '--data-dir', here.data, ...OPEN_VAULT],
      {
        cwd: here.folder,
        input: 'from-standard-input\n',
        encoding: 'utf8',
        env: { PATH: process.env['PATH'], DBUS_SESSION_BUS_ADDRESS: 'unix:path=/nowhere' },
      },
    );
    expect(piped.stdout, piped.stderr).toBe('Stored blackstart/three in the credential file.\n');
    expect(await openedByAge(join(here.data, 'vault.age'), VAULT)).toMatchObject({
      entries: {
        'blackstart/one': { text: MARKER },
        'blackstart/two': { text: MARKER },
        'blackstart/three': { text: 'from-standard-input' },
      },
    });
    const { credentials } = z
      .object({ credentials: z.array(Credential) })
      .parse((await good('credentials', 'list', '--json')).json());
    expect(credentials.map(({ name, place, state, by }) => [name, place, state, by])).toEqual([
      ['blackstart/one', 'vault', 'kept', 'priya-raman'],
      ['blackstart/three', 'vault', 'kept', null],
      ['blackstart/two', 'vault', 'kept', null],
    ]);
    await good('credentials', 'remove', 'blackstart/two', ...OPEN_VAULT);
    const checked = await good('credentials', 'list', '--check', ...OPEN_VAULT);
    expect(checked.stdout).toMatch(
      /^blackstart\/one +the credential file, stored .* by priya-raman, available\nblackstart\/three +the credential file, stored .*, available\n$/u,
    );
    expect((await run('credentials', 'list', '--check')).stdout).toContain('locked');
    rmSync(join(here.folder, 'value'));
    for (const secret of [MARKER, 'from-standard-input']) expect(filesWith(here.folder, secret)).toEqual([]);
  });

  it('shows which credential store is used and why, and lets the user choose it', async () => {
    const status = async (): Promise<CredentialsView> =>
      z.object({ vault: CredentialsView }).parse((await good('credentials', 'status', '--json')).json()).vault;
    expect(await status()).toMatchObject({
      setting: 'auto',
      set_by: 'default',
      place: 'vault',
      why: expect.stringMatching(/^The system keyring is not available \(.*\), so the credential file is used\.$/u),
      keyring: { state: 'unavailable' },
      vault: { state: 'none' },
    });
    await good('credentials', 'use', 'keyring');
    expect(await status()).toMatchObject({ setting: 'keyring', set_by: 'record', place: 'keyring' });
    const refused = await run('credentials', 'set', 'blackstart/one', '--value-file', 'value', '--json');
    expect([refused.status, errorOf(refused).code]).toEqual([3, 'not-found']);
    expect(errorOf(refused).message).toContain('The system keyring could not be updated');
    expect((await good('credentials', 'list')).stdout).toBe('No credentials stored yet.\n');
    await good('credentials', 'set', 'blackstart/one', '--value-file', 'value', '--in', 'vault', ...OPEN_VAULT);
    expect((await good('credentials', 'use', 'auto')).stdout).toContain(
      'Store for new credentials: the credential file.',
    );
    expect((await run('credentials', 'use', 'paper')).status).toBe(2);
  });

  it.each([
    ['2 with the value on the command line', ['set', 'blackstart/one', MARKER], 2],
    ['2 with two places for the value', ['set', 'blackstart/one', '--value-stdin', '--value-file', 'value'], 2],
    ['2 with a variable that is not set', ['set', 'blackstart/one', '--value-env', 'NOT_SET'], 2],
    ['3 with a file that is not there', ['set', 'blackstart/one', '--value-file', 'nowhere'], 3],
    ['3 for something that was never kept', ['remove', 'blackstart/one'], 3],
    ['4 for a name that is none', ['set', 'one', '--value-file', 'value'], 4],
    ['4 for a value that is empty', ['set', 'blackstart/one', '--value-stdin'], 4],
    ['5 without a passphrase for the new credential file', ['set', 'blackstart/one', '--value-file', 'value'], 5],
    ['5 without any value, with nobody to ask', ['set', 'blackstart/one'], 5],
  ])('exits with %s, and never echoes the value', async (_, argv, status) => {
    const readsStdin = argv.includes('--value-stdin');
    const result = await (readsStdin ? here.start('credentials', ...argv) : run('credentials', ...argv));
    expect(result.status, result.stderr).toBe(status);
    expect(result.stdout + result.stderr).not.toContain(MARKER);
    expect(readdirSync(here.folder)).not.toContain('vault.age');
  });

  it('rejects a wrong passphrase, and changes it given the current one', async () => {
    await good('credentials', 'set', 'blackstart/one', '--value-file', 'value', ...OPEN_VAULT);
    const wrong = await run(
      'credentials',
      'set',
      'blackstart/two',
      '--value-file',
      'value',
      '--vault-passphrase-file',
      'device-passphrase',
    );
    expect(wrong.status).toBe(3);
    expect(wrong.stderr).toContain(`${TEXTS.notThePassphrase} for the credential file`);
    await good('credentials', 'passphrase', ...OPEN_VAULT, '--new-passphrase-file', 'device-passphrase');
    expect(await openedByAge(join(here.data, 'vault.age'), DEVICE)).toMatchObject({
      entries: { 'blackstart/one': { text: MARKER } },
    });
  });
});

const RUNBOOK = wikiRunbook(
  `## Work\n${wikiStep('greet', 'kind: run\nrun: [sh, -c, \'cat "$1"; tr "\\\\0" "\\\\n" < /proc/$PPID/environ; tr "\\\\0" " " < /proc/$PPID/cmdline; env; echo done\', sh, \'{{secret_file:word}}\']\nverify:\n  - { stdout: { contains: done } }')}`,
  'roles: { operator: { min: 1 } }\nsecrets:\n  word: { sources: [{ keychain: blackstart/word }] }\n',
);

describe('a stored credential', () => {
  it('reaches a step, is masked in its output, and appears in no file, argument or environment', async () => {
    await good('credentials', 'set', 'blackstart/word', '--value-file', 'value', ...OPEN_VAULT);
    rmSync(join(here.folder, 'value'));
    here.write('wiki.runbook.md', RUNBOOK);
    const { run: document } = RunAnswer.parse(
      (await good('rehearse', 'wiki.runbook.md', '--json', '--acknowledge-unsigned', 'a test', ...OPEN_VAULT)).json(),
    );
    expect(document.state).toBe('succeeded');
    const outputs = readdirSync(join(here.data, 'blobs'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
    const printed = outputs.find((text) => text.includes('‹masked:word›')) ?? '';
    expect(printed).toContain('done');
    expect(printed).not.toContain(VAULT);
    for (const secret of [MARKER, VAULT]) expect(filesWith(here.data, secret), secret).toEqual([]);
    const report = await good('report', 'last', '--format', 'json', '-o', 'report.json');
    expect(report.status).toBe(0);
    expect(readFileSync(join(here.folder, 'report.json'), 'utf8')).toContain(
      `keychain blackstart/word, from the credential file ${join(here.data, 'vault.age')}`,
    );
  });

  it('gives a check access to an object store, by default or by name, and is named as the source', async () => {
    await good('credentials', 'set', 'blackstart-s3/default', '--value-env', 'PLACE_OF_VALUE', ...OPEN_VAULT);
    writeFileSync(join(here.folder, 'pair'), `AKIDEXAMPLE00:${MARKER}\n`);
    await good('credentials', 'set', 'blackstart-s3/default', '--value-file', 'pair', ...OPEN_VAULT);
    rmSync(join(here.folder, 'pair'));
    rmSync(join(here.folder, 'value'));
    const check = (id: string, more = ''): string =>
      `\`\`\`yaml check\n{ id: ${id}, title: The dump is there, kind: s3-object, url: 's3://plain/pg/', endpoint: 'http://127.0.0.1:9', severity: blocker, expires: 1d, remedy: Look.${more} }\n\`\`\`\n`;
    here.write(
      's3.runbook.md',
      wikiRunbook(
        `${check('unnamed')}\n${check('named', ', credentials: keychain:blackstart-s3/default')}\n${check('gone', ', credentials: keychain:blackstart-s3/none')}\n## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, done]\nverify:\n  - { stdout: { contains: done } }')}`,
      ),
    );
    const open = await run('ready', 's3.runbook.md', '--json', ...OPEN_VAULT);
    const { checks } = ReadyAnswer.parse(open.json());
    const facts = Object.fromEntries(
      checks.map(({ id, evidence, summary }) => [
        id,
        { reason: evidence['reason'], from: evidence['credentials'], summary },
      ]),
    );
    const from = `keychain blackstart-s3/default, from the credential file ${join(here.data, 'vault.age')}`;
    expect(facts['unnamed']).toMatchObject({ reason: 'unreachable', from });
    expect(facts['named']).toMatchObject({ reason: 'unreachable', from });
    expect(facts['gone']).toMatchObject({
      reason: 'credentials-missing',
      summary: expect.stringContaining('the entry was not found in the credential store'),
    });
    const locked = ReadyAnswer.parse((await run('ready', 's3.runbook.md', '--json')).json());
    expect(locked.checks.find(({ id }) => id === 'named')).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('the credential file is locked'),
    });
    expect(locked.checks.find(({ id }) => id === 'unnamed')).toMatchObject({
      outcome: 'unknown',
      summary: expect.stringContaining('the credential file is locked'),
    });
    expect(filesWith(here.folder, MARKER)).toEqual([]);
  });
});

describe('the device key on the command line', () => {
  const keyOf = (result: CommandResult): DeviceKeyView =>
    z.object({ device_key: DeviceKeyView }).parse(result.json()).device_key;

  it('is protected, is reported as locked without its passphrase, and signs with it', async () => {
    expect((await run('audit-log', 'key')).status).toBe(3);
    const first = await good('audit-log', 'checkpoint');
    expect(first.stderr).toContain(`${TEXTS.signingKeyIs} Not protected. Anyone who`);
    expect((await run('audit-log', 'protect-key')).status).toBe(2);
    expect((await run('audit-log', 'protect-key', '--passphrase')).status).toBe(5);
    expect((await run('audit-log', 'protect-key', '--keyring')).status).toBe(3);
    expect(
      keyOf(
        await good(
          'audit-log',
          'protect-key',
          '--new-passphrase-file',
          'device-passphrase',
          '--by',
          'Priya Raman',
          '--json',
        ),
      ),
    ).toMatchObject({ guards: ['passphrase'], locked: null });
    const locked = await run('audit-log', 'key', '--json');
    expect([locked.status, keyOf(locked).locked]).toEqual([5, TEXTS.passphraseNotGiven]);
    expect(keyOf(await good('audit-log', 'key', '--json', ...OPEN_KEY)).locked).toBeNull();
    const unsigned = await run('audit-log', 'checkpoint', '--json');
    expect([unsigned.status, unsigned.stdout, errorOf(unsigned).code]).toEqual([5, '', 'waiting']);
    expect((await good('audit-log', 'checkpoint', ...OPEN_KEY)).stderr).toContain(
      `${TEXTS.signingKeyIs} Protected by a passphrase.`,
    );
    expect((await run('runbook', 'sign', '.')).status).toBe(5);
    await good('audit-log', 'verify');
    expect((await run('audit-log', 'protect-key', '--unwrap')).status).toBe(5);
    expect(keyOf(await good('audit-log', 'protect-key', '--unwrap', '--json', ...OPEN_KEY)).guards).toEqual([]);
    expect(filesWith(here.data, DEVICE)).toEqual([]);
  });

  it('does not block a recovery while locked; entries are signed later, and the report says so', async () => {
    await good('audit-log', 'checkpoint');
    await good('audit-log', 'protect-key', '--new-passphrase-file', 'device-passphrase');
    here.write(
      'wiki.runbook.md',
      wikiRunbook(
        `## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, done]\nverify:\n  - { stdout: { contains: done } }')}`,
        'roles: { operator: { min: 1 } }\n',
      ),
    );
    const begin = ['rehearse', 'wiki.runbook.md', '--acknowledge-unsigned', 'a test'];
    for (const passphrase of [
      [],
      ['--device-passphrase-env', 'NOT_SET'],
      ['--device-passphrase-file', 'vault-passphrase'],
    ]) {
      const locked = await good(...begin, ...passphrase);
      expect(locked.stderr).toContain(TEXTS.deviceKeyLocked);
      expect(locked.stderr).toContain('signed once the key is unlocked');
    }
    await good('audit-log', 'verify');
    expect((await run('audit-log', 'export', 'last', '-o', 'early.zip')).status).toBe(5);
    await good('report', 'last', '--format', 'md', '-o', 'early.md');
    expect(readFileSync(join(here.folder, 'early.md'), 'utf8')).toContain(
      'Later entries are recorded but not yet signed',
    );
    await good('audit-log', 'export', 'last', '-o', 'evidence.zip', ...OPEN_KEY);
    await good('audit-log', 'verify-bundle', 'evidence.zip');
    await good('report', 'last', '--format', 'md', '-o', 'late.md');
    expect(readFileSync(join(here.folder, 'late.md'), 'utf8')).toContain(
      'Entries from that period were signed afterwards',
    );
    const open = await good(...begin, ...OPEN_KEY);
    expect(open.stderr).not.toContain('is locked');
    await good('audit-log', 'verify');
  });
});
