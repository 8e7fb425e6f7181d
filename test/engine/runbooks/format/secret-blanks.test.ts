/** A blank for a secret becomes a secret, and its command still gets the exact value. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isSecretLabel } from '../../../../electron/contract/secret-names.ts';
import { ownPrograms } from '../../../../electron/contract/step.ts';
import { fillTemplate } from '../../../../electron/engine/base/shell/template.ts';
import { resolveParams } from '../../../../electron/engine/runbooks/format/params.ts';
import { newDraft, openSaved, saveIn, stepOf, temporaryFolder } from '../../../support/drafts.ts';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { runbookText } from '../../../support/system-folder.ts';
import { isStep } from '../../../../electron/contract/editor/edits.ts';
import { lintPaths } from '../../../../electron/engine/runbooks/format/lint.ts';

const VALUE = String.raw`it's "a" $HOME \n * value`;

/** Runs the first step as a run would, with `VALUE` for every secret. */
function outputOf(path: string): string {
  const { front, steps } = loadRunbook(path);
  const block = steps[0]?.block;
  if (block?.kind !== 'run') throw new Error('expected a command');
  expect(Object.values(front.secrets ?? {})).toMatchObject([{ sources: ['prompt'] }]);
  const [program = '', ...args] = (ownPrograms(block)[0] ?? []).map((word) => fillTemplate(word, {}, { in: 'argv' }));
  const env = Object.entries(block.env ?? {}).map(([name, one]) => [name, typeof one === 'string' ? one : VALUE]);
  const variables = { PATH: process.env['PATH'], ...Object.fromEntries(env) };
  return execFileSync(program, args, { env: variables, stdio: ['ignore', 'pipe', 'inherit'] }).toString();
}

function writeEarlierImport(param: object, fields: object): string {
  const path = join(temporaryFolder(), 'mill.runbook.md');
  const front = {
    owner: 'kim',
    reviewed: '2026-10-01',
    source: { document: 'mill.md' },
    params: { mill_token: param },
  };
  writeFileSync(path, runbookText('mill', [{ id: 'log-in', kind: 'run', ...fields }], front));
  return path;
}

it.each([
  'your-stripe-key',
  'YOUR_API_KEY',
  'webhookSecret',
  'new password for the app',
  'token from step 3',
  'paste-token-here',
  'value of the secret',
  'db password (in the safe)',
  'connection string',
  'secret_key_base_2',
])('takes <%s> for a secret', (label) => {
  expect(isSecretLabel(label)).toBe(true);
});

it.each(['key', 'secret-name', 'access-key-id', 'path to key', 'ssh-key', 'S3_KEY', 'password file', 'bypass'])(
  'leaves <%s> visible',
  (label) => {
    expect(isSecretLabel(label)).toBe(false);
  },
);

it.each([
  ['printf %s key=<api token>', 'key=%'],
  [`printf %s 'a <api token> b' | cat`, 'a % b'],
  [`printf %s "a <api token> b" '<api token>' | cat`, 'a % b%'],
  ['N=1; printf %s <api token>x$N', '%x1'],
  ['cat <<END\n$((1 + 1)) <api token>x\nEND', '2 %x\n'],
  [`cat <<'END' | cat\n$HOME \\ \`id\` <api token>\nEND`, '$HOME \\ `id` %\n'],
])('passes the value to %j', (command, output) => {
  const { path, problems } = saveIn(temporaryFolder(), newDraft([stepOf('Log in', { kind: 'command', command })]));
  expect(problems).toEqual([]);
  expect(outputOf(path)).toBe(output.replaceAll('%', () => VALUE));
});

it('lets the editor mark and unmark a blank, without changing its step', () => {
  const folder = temporaryFolder();
  const command = 'unlock <pin> <page token>';
  const first = saveIn(folder, newDraft([stepOf('Unlock', { kind: 'command', command, secretBlanks: { pin: true } })]));
  const secretsOf = (path: string) => Object.keys(loadRunbook(path).front.secrets ?? {});
  expect(secretsOf(first.path)).toEqual(['pin', 'page_token']);
  const saved = openSaved(first.path);
  expect(saved.items.filter(isStep)).toMatchObject([{ command, secretBlanks: { pin: true } }]);
  const items = saved.items.map((item) => (isStep(item) ? { ...item, secretBlanks: { 'page token': false } } : item));
  const second = saveIn(folder, { ...saved, items });
  expect(secretsOf(second.path)).toEqual(['pin']);
  expect(second.text.split('---').at(-1)).toBe(first.text.split('---').at(-1));
});

it('converts the blanks that an earlier import has put into variables', () => {
  const env = { URL: "mill://kim:{{mill_token}}@db/it's", TOKEN: '{{mill_token}}' };
  const path = writeEarlierImport({ type: 'string', required: true }, { run: ['printenv', 'URL', 'TOKEN'], env });
  expect(outputOf(path)).toBe(`mill://kim:${VALUE}@db/it's\n${VALUE}\n`);
  expect(lintPaths([path], { at: new Date(2026, 10) }).files[0]?.findings.map(({ rule }) => rule)).not.toContain(
    'shell',
  );
  const give = () => resolveParams(loadRunbook(path), { mill_token: 'abcdefgh' }, 'live', { builtIns: {} });
  expect(give).toThrow(expect.objectContaining({ code: 'usage' }));
});

it('keeps a parameter that is marked as no secret, whatever its value looks like', () => {
  const runbook = loadRunbook(writeEarlierImport({ type: 'string', secret: false }, { run: ['id', '{{mill_token}}'] }));
  const given = { mill_token: 'token=page-2' };
  expect(resolveParams(runbook, given, 'live', { builtIns: {} }).values).toEqual(given);
});
