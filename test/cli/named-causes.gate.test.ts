/** Tests that errors name the actual cause and that results show the actual values. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { CLI } from '../../scripts/places.mjs';
import { mayMount, mountSmallDisk } from '../support/small-disk.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const here = commandFolder();
afterAll(() => here.remove());

function writeForTest(name: string, text: string): string {
  onTestFinished(() => rmSync(join(here.folder, name)));
  return here.write(name, text);
}

describe('an ignored system file', () => {
  const complete = wikiRunbook(wikiStep('look', 'kind: run\nrun: ["true"]'));
  const lint = (text: string) => here.run('runbook', 'lint', writeForTest('wiki.runbook.md', text));

  it.each([
    ['wiki.system.yaml', '', 'is empty'],
    ['system.yaml', '---\n# To do\n', 'is empty'],
    ['wiki.system.yaml', 'blackstart: 1\nsystem: WIKI\nowner: platform\n', 'system: WIKI'],
    ['system.yaml', 'blackstart: 1\nsystem: Wiki\nowner: platform\n', 'system: Wiki'],
    ['wiki.system.yaml', 'blackstart: 1\nsystem: wikki\nowner: platform\n', 'system: wikki'],
    ['system.yaml', 'system: wiki\nowner: platform\n', 'blackstart: 1'],
  ])('is the first error: %s with %j', async (file, text, cause) => {
    writeForTest(file, text);
    const [first] = (await lint(complete.replace('owner: platform\n', ''))).stdout.split('\n');
    expect(first).toContain(`system file ${file}`);
    expect(first).toContain(cause);
  });

  it('does not break a runbook that needs none', async () => {
    writeForTest('wiki.system.yaml', '');
    expect((await lint(complete)).status).toBe(0);
  });

  it('is not blamed if it belongs to another program', async () => {
    writeForTest('system.yaml', 'theme: dark\n');
    expect((await lint(complete.replace('owner: platform\n', ''))).stdout).not.toContain('system.yaml');
  });
});

describe('cover', () => {
  const web = 'services:\n  web:\n    image: nginx\n';

  it.each([
    ['a size above the limit', web.padEnd(16 * 1024 * 1024 + 1, '#'), 'larger than 16 MiB'],
    ['a tab', 'services:\n  web:\n\timage: nginx\n', 'line 3 is indented with a tab'],
    ['a no-break space', 'services:\n  web:\n  \u00a0\u00a0image: nginx\n', 'line 3 contains a no-break space'],
    [
      'a no-break space after a colon',
      `${web}    user:\u00a0web\n    init: true\n`,
      'line 4 contains a no-break space',
    ],
    [
      'a service behind no-break spaces',
      `${web}\u00a0\u00a0db:\n    image: postgres\n`,
      'line 4 contains a no-break space',
    ],
  ])('names %s', async (_what, text, cause) => {
    expect(errorOf(await here.run('cover', writeForTest('compose.yaml', text), '--json')).message).toContain(cause);
  });

  it('accepts a no-break space in a value', async () => {
    const file = writeForTest('compose.yaml', `${web}    labels: { title: 10\u00a0GB }\n`);
    expect((await here.run('cover', file, '--json')).json()).toMatchObject({ unread: [] });
  });
});

it('ready substitutes parameters into a check title', async () => {
  writeForTest(
    'wiki.system.yaml',
    `blackstart: 1
system: wiki
title: Wiki
values: { database: pages, host: { type: host, required: true } }
places: { db: { postgres: '{{database}}', host: '{{host}}', port: 1 } }
`,
  );
  const runbook = writeForTest('wiki.runbook.md', wikiRunbook(wikiStep('count', 'kind: sql\non: db\nquery: SELECT 1')));
  const { stdout } = await here.run('ready', runbook, '--only', 'tool-psql', '--param', 'host=127.0.0.1');
  expect(stdout).toContain('the database pages at 127.0.0.1');
  expect(stdout).not.toContain('{{');
});

it('reports quote an argument with a space', async () => {
  const runbook = writeForTest('wiki.runbook.md', wikiRunbook(wikiStep('say', 'kind: run\nrun: [echo, a b, c]')));
  await here.run('rehearse', runbook);
  expect((await here.run('report', 'last', '--format', 'csv')).stdout).toContain("echo 'a b' c");
  expect((await here.run('report', 'last', '--format', 'md')).stdout).toContain("echo 'a b' c");
});

it.runIf(mayMount)('restore names the target whose disk is full', async () => {
  const disk = mountSmallDisk('1m');
  onTestFinished(() => disk.unmount());
  here.write('big.txt', randomBytes(1_000_000).toString('hex'));
  spawnSync('tar', ['-czf', 'big.tar.gz', 'big.txt'], { cwd: here.folder });
  const { status, stdout } = await here.run('restore', 'big.tar.gz', '--to', join(disk.path, 'back'));
  expect(stdout).toContain(`The disk that contains ${join(disk.path, 'back')} is full.`);
  expect(status).toBe(1);
});

describe.runIf(process.platform === 'linux')('a data folder without permission', () => {
  /** Drops root's capabilities so that file permissions apply to it too. */
  function runWithMode(mode: number, data: string, ...argv: string[]) {
    const locked = join(here.folder, 'locked');
    mkdirSync(locked);
    chmodSync(locked, mode);
    onTestFinished(() => {
      chmodSync(locked, 0o700);
      rmSync(locked, { recursive: true });
    });
    const drop = process.getuid?.() === 0 ? ['--inh-caps=-all', '--bounding-set=-all'] : [];
    const line = [...drop, process.execPath, CLI, ...argv, '--json', '--data-dir', join(dirname(locked), data)];
    return spawnSync('setpriv', line, { encoding: 'utf8', cwd: here.folder });
  }

  it.each([
    ['status', 'locked'],
    ['runs', 'locked/data'],
  ])('is named by %s, which prints nothing on stdout', (command, data) => {
    const said = runWithMode(0o000, data, command);
    expect(said).toMatchObject({ status: 7, stdout: '' });
    expect(errorOf(said)).toMatchObject({ code: 'disk', message: expect.stringContaining('permission denied') });
  });

  it('makes restore suggest another one', () => {
    spawnSync('tar', ['-czf', 'notes.tar.gz', here.write('notes.txt', 'A note\n')], { cwd: here.folder });
    expect(errorOf(runWithMode(0o500, 'locked', 'restore', 'notes.tar.gz', '--to', 'back')).hint).toContain(
      '--data-dir',
    );
  });
});
