import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { quoteArgument } from '../../electron/contract/quoting.ts';

const WORDS = [
  ['--data-dir=/a/b', '--data-dir=/a/b', '--data-dir=/a/b'],
  ['C:\\data', "'C:\\data'", 'C:\\data'],
  ['C:\\my data\\', "'C:\\my data\\'", '"C:\\my data\\\\"'],
  ["Kim's", "'Kim'\\''s'", '"Kim\'s"'],
  ['say "a&b"', '\'say "a&b"\'', '"say ""a&b"""'],
  ['%PATH%', '%PATH%', '^%"PATH"^%'],
  ['', "''", '""'],
] as const;

it.each(WORDS)('%s is quoted for the shell of each system', (word, posix, cmd) => {
  expect([quoteArgument(word, 'linux'), quoteArgument(word, 'darwin'), quoteArgument(word, 'win32')]).toEqual([
    posix,
    posix,
    cmd,
  ]);
});

it('the system shell passes the arguments unchanged', () => {
  const words = WORDS.map(([word]) => word);
  const argv = [process.execPath, '-p', 'JSON.stringify(process.argv.slice(1))', '--', ...words];
  const line = argv.map((word) => quoteArgument(word, process.platform)).join(' ');
  expect(JSON.parse(spawnSync(line, { shell: true, encoding: 'utf8' }).stdout)).toEqual(words);
});
