import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const NAMES = [
  '/srv/Zoë\'s "wiki"',
  '$HOME `echo ran` $(echo ran)',
  '{a,b}',
  'tab\there',
  'two\nlines',
  'a\\',
  '',
  '*',
];
const cli = commandFolder();

beforeAll(async () => {
  const pipe = JSON.stringify([
    ['printf', '[%s]', ...NAMES],
    ['tr', '[]', '()'],
  ]);
  const step = wikiStep('list', `kind: run\nrestores_service: true\npipe: ${pipe}`);
  const { status, stderr } = await cli.run(
    'rehearse',
    cli.write('wiki.runbook.md', wikiRunbook(`## Restore\n${step}`)),
  );
  expect(status, stderr).toBe(0);
});
afterAll(() => cli.remove());

it.each(['md', 'html', 'csv'])(
  'a pipeline from the %s report passes the same arguments when it is pasted',
  async (format) => {
    const file = join(cli.folder, `report.${format}`);
    await cli.run('report', 'last', '--format', format, '-o', file);
    const [shown] = /printf '\[%s\]'.*?'\(\)'/su.exec(readFileSync(file, 'utf8')) ?? expect.fail('no command');
    const line = format === 'csv' ? shown.replaceAll('""', '"') : shown;
    expect(execFileSync('bash', ['-c', line], { cwd: cli.folder, encoding: 'utf8' })).toBe(
      NAMES.map((name) => `(${name})`).join(''),
    );
  },
);
