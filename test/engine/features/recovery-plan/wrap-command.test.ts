import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { wrapCommand } from '../../../../electron/engine/features/recovery-plan/wrap-command.ts';

const text = (...units: string[]) =>
  fc
    .array(fc.constantFrom('abc', 'Straße', '東京', '/', ',', '-', ...units), { minLength: 1, maxLength: 12 })
    .map((parts) => parts.join(''));
const single = text(' ', '  ', '"', '\\', '$V', ' #', '(', ')', '`').map((inner) => `'${inner}'`);
const substitution = single.map((inner) => `$(printf %s ${inner})`);
const double = fc
  .array(fc.oneof(text(' ', '  ', "'", '\\"', '\\\\', '${V}', '${U:-a b}', ')'), substitution), { maxLength: 3 })
  .map((parts) => `"${parts.join('')}"`);
const word = fc
  .array(fc.oneof(text('\\ ', "\\'", '${V}'), single, double), { minLength: 1, maxLength: 3 })
  .map((parts) => parts.join(''));

it('a wrapped command means the same to the shell', () => {
  const commands = fc
    .sample(fc.array(word, { minLength: 1, maxLength: 5 }), 300)
    .map((words) => `printf '[%s]' ${words.join(' ')} && echo`);
  const wrapped = commands.flatMap((command, index) => wrapCommand(command, 20 + (index % 40)));
  const run = (lines: string[]) =>
    execFileSync('sh', { input: ['V=value', ...lines, ''].join('\n'), encoding: 'utf8' });
  expect(wrapped.length).toBeGreaterThan(2 * commands.length);
  expect(run(wrapped).split('\n')).toEqual(run(commands).split('\n'));
});

it.each([
  ['age -d -i "$KEY" backup.age | tar -x -C /srv/shop', ['age -d -i "$KEY" backup.age \\', '  | tar -x -C /srv/shop']],
  ["ssh host 'cd /srv/shop && docker compose up'", ['ssh host \\', "  'cd /srv/shop && docker '\\", "'compose up'"]],
  ['/mnt/backups/production/databases/shop', ['/mnt/backups/production/\\', 'databases/shop']],
  ['# Wait until the database accepts connections.', ['# Wait until the database', '# accepts connections.']],
  ['true # This comment cannot be continued.', ['true # This comment cannot be continued.']],
])('wraps %s', (command, lines) => {
  expect(wrapCommand(command, 30)).toEqual(lines);
});
