/** Tests `runbook new` and `runbook import`, and running the drafts they create. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { ROOT } from '../integration/command-line.ts';
import { START_COMMAND } from '../support/start-command.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder();
});
afterEach(() => here.remove());

const DRAFT = 'work.runbook.md';
const NEW = [
  'runbook',
  'new',
  '--system',
  'the wiki',
  '--target',
  '# {{db2}}',
  '--health-check',
  'yes',
  '--notify',
  'Kim: 1',
];
const read = (name: string): string => readFileSync(join(here.folder, name), 'utf8');
const deleteLines = (field: string) => here.write(DRAFT, read(DRAFT).replace(new RegExp(`^${field}:.*\n`, 'gmu'), ''));
const run = (file: string, mode: Mode = 'rehearsal') =>
  here.run(START_COMMAND[mode], file, '--runbooks', '.', '--answers', here.write('answers.yaml', '{}'));

async function importScript(body: string): Promise<string> {
  const script = here.write('work.sh', `#!/bin/bash\nset -eu\ncd '${here.folder}'\n${body}\n`);
  expect(await here.run('runbook', 'import', script)).toMatchObject({ status: 0 });
  return script;
}

it('writes a runbook that passes the linter, and never overwrites a file', async () => {
  expect((await here.run(...NEW)).stderr).toContain('--backup TEXT');
  expect((await here.run(...NEW, '--backup', 'sftp://kim:hunter22@nas/x')).stderr).toContain('password');
  await here.run(...NEW, '--backup', 'on tape');
  expect((await here.run('runbook', 'lint', '.')).stdout).toContain('1 file, 0 errors, 0 warnings');
  expect((await here.run(...NEW, '--backup', 'elsewhere')).stderr).toContain('already exists');
});

it('gives a new runbook a real check when the backup is on this laptop', async () => {
  await here.run(...NEW, '--backup', join(ROOT, 'docs/examples/wiki/backup'), '--output', DRAFT);
  expect(read(DRAFT)).toContain('engine: tar');
  expect(await here.run('ready', DRAFT)).toMatchObject({ status: 0 });
});

it('runs nothing unreviewed, even when called from another runbook', async () => {
  await importScript('touch out');
  deleteLines('(?:modes|point_of_no_return|confirm_first)');
  const caller = here.write(
    'caller.runbook.md',
    wikiRunbook(`## Work\n${wikiStep('call', 'kind: call\nrunbook: work')}`),
  );
  for (const mode of ['live', 'rehearsal', 'tabletop'] as const)
    expect((await run(DRAFT, mode)).stderr).toContain('unreviewed imported step');
  expect((await run(caller)).stderr).toContain('unreviewed imported step');
  expect((await here.run('runbook', 'review', DRAFT)).stderr).toContain('requires an interactive terminal');
  expect(existsSync(join(here.folder, 'out'))).toBe(false);
});

it('runs the script as bash would, but not in a rehearsal until a person allows it', async () => {
  const script = await importScript(String.raw`mkdir -p sub/deep
cd sub/deep || exit 1
cd ..
NAME=one; WORDS="a  b"; EMPTY=
export SEEN="$NAME two"
NAME=three
HERE=$(basename "$(pwd)")
show() { printf '[%s]' "$@" "$NAME" >> ../out; }
printf '<%s>' $NAME "$WORDS" '$NAME {{.x}}' "$HERE" a\ b 010 no "" | tee -a ../out
printf '<%s>' $WORDS $EMPTY d* {1,2} | tee -a ../out
printenv SEEN | tee -a ../out
[ -f missing ] && show never
cat <<END >> ../out
$HERE $SEEN
END
for n in 1 2; do show $n; done
trap 'show end' EXIT
if true; then NAME=four; cd deep; cd ..; fi
show last`);
  deleteLines('unreviewed');
  expect(await run(DRAFT)).toMatchObject({ status: 1, stdout: expect.stringContaining('Rehearsal not verified') });
  expect(existsSync(join(here.folder, 'sub'))).toBe(false);
  deleteLines('(?:modes|point_of_no_return|confirm_first)');
  const allowed = read(DRAFT).replaceAll(/^kind: run$/gmu, '$&\nmodes: { rehearsal: run }');
  here.write(DRAFT, allowed.replace('imported: true', 'imported: false'));
  const { status, stderr } = await run(DRAFT);
  expect(status, stderr).toBe(0);
  const byRunbook = read('out');
  rmSync(join(here.folder, 'out'));
  execFileSync('bash', [script]);
  expect(byRunbook).toBe(read('out'));
});

const PLAN =
  '# Wiki plan\n\nThe password is zebra7quartz.\n\nThe token is ticket42.\n\n1. Call Kim.\n2. List them:\n\n```sh\nwikictl list\n```\n';

it('lists the passages that stayed text, without their secrets', async () => {
  const { stdout } = await here.run('runbook', 'import', here.write('plan.md', PLAN), '--json');
  const { steps, notes }: { steps: unknown; notes: unknown[] } = JSON.parse(stdout);
  expect(steps).toEqual({ commands: 1, by_hand: 1 });
  expect(notes).toContainEqual({ kind: 'text', line: 3, message: 'The password is REMOVED_SECRET.' });
  expect(stdout).not.toContain('zebra');
});

it('shows the checklist in a terminal, asks about each secret, and signs the runbook', async () => {
  const argv = ['runbook', 'import', here.write('plan.md', PLAN), '--data-dir', here.data];
  const terminal = spawnInTerminal(argv, { env: { PATH: process.env['PATH'] ?? '' }, cwd: here.folder });
  await terminal.at('Remove "zebra7quartz" as a secret?', '');
  await terminal.at('Remove "ticket42" as a secret?', 'no');
  await terminal.at('Save and sign this runbook?', 'yes');
  const { shown, status } = await terminal.end();
  expect(status, shown).toBe(0);
  expect(shown).toMatch(/\(text\) The password.*2\. List them \(on this laptop\)\s+wikictl list/su);
  expect(read('wiki-plan.runbook.md')).toMatch(/REMOVED_SECRET.*ticket42/su);
  expect(read('wiki-plan.runbook.md')).not.toContain('unreviewed');
  expect((await here.run('runbook', 'list')).stdout).toContain('wiki-plan');
});
