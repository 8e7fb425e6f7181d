// @needs sqlite3
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { answerProblem, splitCommand, targetProblem } from '../../electron/contract/system-answers.ts';
import { findRoots } from '../../electron/engine/backups/contents/find-roots.ts';
import { withEntries } from '../../electron/engine/runbooks/authoring/extend-text.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it('creates a signed system from the parts of an archive, adds a backup, and restores it live', async () => {
  const cli = commandFolder({ PASS: 'a long passphrase of Kim' });
  onTestFinished(cli.remove);
  const sh = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: cli.folder, encoding: 'utf8' });
  const read = (name: string): string => readFileSync(join(cli.folder, name), 'utf8');
  sh(`mkdir -p x/uploads x/media; cd x; echo one > uploads/a; echo two > media/b; echo KEY=1 > .env
    sqlite3 ../made.db "CREATE TABLE t (a); INSERT INTO t VALUES (7)" .dump > db.sql
    tar -czf ../desk.tar.gz uploads .env db.sql; tar -czf ../pictures.tar.gz media`);
  const start = (...args: string[]) =>
    spawnInTerminal([...args, '--no-nightly', '--data-dir', cli.data], {
      cwd: cli.folder,
      env: { PATH: process.env['PATH'] ?? '' },
      patienceMs: 200_000,
    });
  const enter = async (person: ReturnType<typeof start>, ...questions: string[]): Promise<void> => {
    for (const question of questions) await person.at(question, '');
  };
  const first = start('prove', 'desk.tar.gz');
  await enter(
    first,
    'as a system, with checks',
    'toggle a component',
    'toggle a check',
    'Enter to skip',
    'System name',
    'Output folder',
  );
  await first.at('RTO [', 'soon');
  await first.at('RTO [', '2 hours');
  await enter(first, 'RPO [', 'Target host', 'File path', 'Owner (default', '  Folder', 'Owner (default');
  await first.at('  Folder', '/var');
  await first.at('would be replaced');
  await enter(first, '  Folder', 'Owner (default', 'Service to');
  await first.at('Health check', `cat '${cli.folder}/desk-restored/uploads/a'`);
  await first.at('Expected text', 'one');
  await first.at('Contact to notify', 'Support, help@desk.example');
  await enter(first, 'Rehearse now', 'Press Enter to add desk:');
  await first.at('kind: restore');
  await first.at('Sign both files', 'y');
  expect(await first.end()).toMatchObject({ status: 0, shown: expect.not.stringContaining('To sign the files') });

  cli.write('desk.system.yaml', `# Ask Kim.\n${read('desk.system.yaml')}`);
  cli.write('desk.runbook.md', read('desk.runbook.md').replace('Prevent writes', 'Call Kim. Prevent writes'));
  const second = start('system', 'add', 'desk', '--backups', 'pictures.tar.gz');
  await enter(second, 'toggle a component', 'toggle a check', 'Enter to skip');
  await second.at('System name [desk]', '');
  await enter(second, 'signed again', 'Target host', '  Folder', 'Owner (default', 'Rehearse now');
  await enter(second, 'Press Enter to update desk:', 'Sign both files');
  expect(await second.end()).toMatchObject({
    status: 0,
    shown: expect.not.stringMatching(/Not tested: .*Restore media/u),
  });
  expect(read('desk.system.yaml') + read('desk.runbook.md')).toMatch(/^# Ask Kim.*rto: 2h.*Call Kim/su);
  expect((await cli.run('runbook', 'lint', 'desk.runbook.md')).stdout).toContain('0 errors, 0 warnings');

  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const typed = Object.fromEntries(
    [...read('desk.runbook.md').matchAll(/id: (restore-[\w-]+)/gu)].map(([, id = '']) => [id, id]),
  );
  const answers = { point_of_no_return: typed, confirmations: { stop: {}, start: {}, notify: {} } };
  const live = () =>
    cli.run(
      'recover',
      'desk-restore',
      '--operator',
      'Kim',
      '--answers',
      cli.write('answers.yaml', JSON.stringify(answers)),
    );
  expect((await live()).stderr).toMatch(/signed|signature/u);
  await cli.run('runbook', 'add', 'desk.runbook.md', '--link', '--sign', '--by', 'Kim');
  expect(await live()).toMatchObject({ status: 0 });
  expect(sh('cd desk-restored; cat .env uploads/a media/b; sqlite3 db.db "SELECT a FROM t"')).toBe(
    'KEY=1\none\ntwo\n7\n',
  );
}, 600_000);

it.each([
  ['index.php uploads/a wp-config.php', ''],
  ['uploads/2026/a uploads/2026/b', 'uploads/'],
  ['etc/gitea/app.ini etc/hosts var/lib/gitea/data/a var/lib/gitea/log/b', 'etc/gitea/ etc/hosts var/lib/gitea/'],
  ['mnt/data/app/uploads/1/a', 'mnt/data/app/uploads/'],
  ['night/.env night/Lind.pdf night/db/shop.sql.gz night/media/a', 'night/.env night/media/'],
])('finds the roots of %s', (names, roots) => {
  expect(findRoots(names.split(' ').map((name) => ({ name, size: 1 }))).join(' ')).toBe(roots);
});

it('rejects answers that would be parsed as options or shell syntax, or replace a shared folder', () => {
  expect(splitCommand(`check "a b" --x='c d'`)).toEqual(['check', 'a b', '--x=c d']);
  const folder = { id: '', title: '', kind: 'folder', usual_place: '', ticked: true } as const;
  const problems = [
    answerProblem('host', '-V'),
    answerProblem('service', '--all'),
    answerProblem('rto', '0h'),
    answerProblem('works', 'check | grep ok'),
    answerProblem('works', 'shop.example.com'),
    ...['/', '/var//lib/', '/srv/shop/..', 'shop'].map((to) => targetProblem(folder, to)),
  ];
  expect(problems).not.toContain(null);
  expect(targetProblem({ ...folder, keeps_others: true }, '/etc')).toBeNull();
});

it.each([
  ['places:\n    a: laptop # ours\nworks: {}\n', 'places:\n    a: laptop # ours\n    b: laptop\nworks: {}\n'],
  ['places: { a: laptop }\n# end', 'places: {a: laptop, b: laptop}\n# end\n'],
])('adds an entry to %j', (text, expected) => {
  expect(withEntries(text, 'places', { b: 'laptop' })).toBe(expected);
});
