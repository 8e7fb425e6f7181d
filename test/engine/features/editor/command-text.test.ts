import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { compileCommand, describeCommand } from '../../../../electron/engine/runbooks/authoring/draft/command-text.ts';
import { fillTemplate } from '../../../../electron/engine/base/shell/template.ts';

const compile = (text: string): string[] =>
  compileCommand(text, { isKnown: (name) => name === 'region', addBlank: (label) => label.replaceAll(' ', '_') });
const describe = (argv: string[]): string =>
  describeCommand({ stages: [argv] }, (name) => (name === 'region' ? undefined : name.replaceAll('_', ' ')));

it.each([
  ['dbctl restore <backup id> --region={{region}}', ['dbctl', 'restore', '{{backup_id}}', '--region={{region}}']],
  ["docker ps --format '{{.Names}} {{end}}'", ['docker', 'ps', '--format', '{{{{.Names}} {{{{end}}']],
  ['dbctl load {{export}}', ['dbctl', 'load', '{{export}}']],
  ["echo '<b>bold</b>'", ['echo', '<b>bold</b>']],
])('runs %s without a shell', (text, argv) => {
  expect(compile(text)).toEqual(argv);
  expect(compile(describe(argv))).toEqual(argv);
});

it.each([
  'printf %s <backup id> | cat',
  `printf %s "<backup id>" | cat`,
  "printf %s '<backup id>' | cat",
  `printf %s "$(printf %s <backup id>)"`,
  "# Don't guess the id.\nprintf %s <backup id>",
])('passes a value as text in %s', (text) => {
  const value = `it's "$(echo x)" *  ; \\`;
  const [program = '', ...args] = compile(text).map((word) => fillTemplate(word, { backup_id: value }, { in: 'argv' }));
  expect(execFileSync(program, args, { encoding: 'utf8' })).toBe(value);
});

it('stops at the first line or stage that fails', () => {
  const [program = '', ...args] = compile('false | cat\necho restored');
  expect(() => execFileSync(program, args)).toThrow('Command failed');
});

it('shows the folder, the variables and the input of a stored command', () => {
  const stages = [['gunzip'], ['psql', '-d', 'shop {{region}}']];
  const text = describeCommand({ stages, cwd: '/srv/a b', env: { PGHOST: 'db1' }, inputFile: 'x.gz' }, () => undefined);
  expect(text).toBe("cd '/srv/a b'\nexport PGHOST=db1\ngunzip < x.gz | psql -d 'shop {{region}}'");
});
