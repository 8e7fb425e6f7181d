import { execFileSync } from 'node:child_process';
import { afterAll, expect, it } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const PASSPHRASE = 'four words of a kind';
const here = commandFolder();
afterAll(() => here.remove());

here.write('page.txt', 'A page');
execFileSync(
  'sh',
  ['-c', 'tar cz page.txt | openssl enc -aes-256-cbc -pbkdf2 -pass env:PASSPHRASE -out wiki.tar.enc'],
  {
    cwd: here.folder,
    env: { ...process.env, PASSPHRASE },
  },
);
const runbook = here.write(
  'wiki.runbook.md',
  wikiRunbook(
    `\`\`\`yaml check
{ id: restores, title: It restores, kind: backup, engine: tar, level: restored, at: wiki.tar.enc, severity: blocker, expires: 1d,
  cipher: { secret: backup_key, answer: { kind: openssl-enc, magic: gzip } }, remedy: Look at the backup job. }
\`\`\`

## Work
${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`,
    'secrets:\n  backup_key: { sources: [{ keychain: backup/wiki }, prompt] }\n',
  ),
);

it('explains how to store a missing passphrase, and does not blame the backup job', async () => {
  const { status, stdout, stderr } = await here.run('ready', runbook);
  expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('credentials set backup/wiki') });
  expect(stdout).not.toContain('backup job');
});

it('prompts for the passphrase at a terminal, and reruns the check', async () => {
  const person = spawnInTerminal(['ready', runbook, '--data-dir', here.data], {
    env: { PATH: process.env['PATH'] ?? '' },
    cwd: here.folder,
  });
  await person.at('Enter to skip): ', PASSPHRASE);
  const { status, shown } = await person.end();
  expect(shown).not.toContain(PASSPHRASE);
  expect({ status, shown }).toMatchObject({ status: 0 });
});
