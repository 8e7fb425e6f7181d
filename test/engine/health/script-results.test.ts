import { expect, it } from 'vitest';
import { MAX_RESULTS, readScriptResults } from '../../../electron/engine/health/check-script.ts';

const read = (output: string, status: number | null = 0) =>
  readScriptResults(output, status).map(({ name, result }) => [name, result]);

it('gives a script without result lines one result, from its exit status', () => {
  expect(read('all fine\n')).toEqual([[undefined, 'passed']]);
  expect(readScriptResults('connecting\nno route to host\n', 7)).toEqual([
    { result: 'failed', detail: 'The script exited with status 7. connecting no route to host' },
  ]);
});

it('reads TAP with its numbers, diagnostics and directives', () => {
  const output = ['1..4', 'ok 1 - Sign in', 'not ok 2 - Open HR', '# denied', 'ok 3 Print # SKIP no printer', 'ok 4'];
  expect(readScriptResults(output.join('\r\n'), 1)).toEqual([
    { name: 'Sign in', result: 'passed', detail: '' },
    { name: 'Open HR', result: 'failed', detail: 'denied' },
    { name: 'Print', result: 'skipped', detail: 'no printer' },
    { name: 'Result 4', result: 'passed', detail: '' },
  ]);
});

it.each([
  'FAIL mail: timed out',
  'FAILED: mail',
  'not ok mail',
  '\u001b[31mFAIL\u001b[0m mail',
  '    not ok 1 - mail',
  '[FAIL] mail',
])('does not overlook %j in a script that exits with 0', (line) => {
  expect(read(`ok   web\n${line}\n`)).toEqual([
    ['web', 'passed'],
    ['mail', 'failed'],
  ]);
});

it('takes neither a summary nor ordinary words for a result', () => {
  expect(read('okay then\nfailover is off\nok web\nFailed: 0\nPassed: 1\n')).toEqual([['web', 'passed']]);
});

it.each([
  ['an exit status that no line explains', 'ok web\n', 2],
  ['a timeout', 'ok web\n', null],
  ['fewer results than announced', '1..2\nok web\n', 0],
  ['a bail-out', 'ok web\nBail out! No DNS\n', 0],
])('fails after %s', (_, output, status) => {
  expect(read(output, status)).toEqual([
    ['web', 'passed'],
    [undefined, 'failed'],
  ]);
});

it.each(['FAIL: 502', 'FAILED: 3', 'Passed: 4, Failed: 1', 'PASS 4 FAIL 1', '[FAIL] 404 from the wiki'])(
  'fails at %j, although the script exits with 0',
  (line) => expect(read(`ok web\n${line}\n`).map(([, result]) => result)).toEqual(['passed', 'failed']),
);

it.each([
  ['an empty plan', '1..0 # Skipped: no LDAP module\n', 'no LDAP module'],
  ['only skipped points', 'ok 1 # SKIP no printer\nnot ok 2 # TODO later\n1..2\n', 'no printer'],
  ['a group of skipped points', '    ok 1 - print # SKIP no printer\n    1..1\nok 1 - office\n1..1\n', 'no printer'],
  ['totals of zero', 'PASSED: 0\nFAILED: 0\n', 'PASSED: 0'],
])('is not verified with %s, and gives the reason', (_, output, reason) => {
  const results = readScriptResults(output, 0).filter(({ result }) => result !== 'skipped');
  expect(results).toEqual([{ result: 'unknown', detail: expect.stringContaining(reason) }]);
});

it.each<[string, string[], string[]]>([
  [
    'nested subtests',
    [
      '# Subtest: mail',
      '        ok 1 - TLS',
      '        1..1',
      '    ok 1 - IMAP',
      '    ok 2 - SMTP',
      '    1..2',
      'ok 1 - mail',
      '1..1',
    ],
    ['passed mail › IMAP › TLS', 'passed mail › SMTP'],
  ],
  [
    'a failure in a subtest once',
    ['1..1', '    1..1', '    not ok 1 - IMAP', 'not ok 1 - mail'],
    ['failed mail › IMAP'],
  ],
  [
    'a group that fails by itself',
    ['    ok 1 - IMAP', '    1..1', 'not ok 1 - mail'],
    ['passed mail › IMAP', 'failed mail'],
  ],
  ['a subtest that stops early', ['    1..2', '    ok 1 - IMAP', 'ok 1 - mail'], ['passed mail › IMAP', 'failed']],
  ['a bail-out in a subtest', ['ok 1 - web', '    Bail out! No DNS'], ['passed web', 'failed']],
  [
    'a TODO group',
    ['ok 1 - web', '    not ok 1 - fax', '    1..1', 'not ok 2 - old # TODO'],
    ['passed web', 'skipped old › fax'],
  ],
  ['a point that is still to do', ['ok 1 - web', 'ok 2 - fax # todo'], ['passed web', 'skipped fax']],
  ['an escaped directive', ['not ok 1 - ticket \\# TODO'], ['failed ticket # TODO']],
  [
    'no result in YAML',
    ['1..1', 'ok 1 - web', '  ---', '  log: |-', '    not ok 9', '    1..9', '  ...'],
    ['passed web'],
  ],
  ['a result after unclosed YAML', ['ok 1 - web', '  ---', '  a: b', 'not ok 2 - mail'], ['passed web', 'failed mail']],
  ['indented lines without a plan', ['    ok IMAP', 'ok web'], ['passed IMAP', 'passed web']],
  ['two suites', ['1..1', 'ok 1 - web', '1..1', 'ok 1 - mail'], ['passed web', 'passed mail']],
  ['TAP without its plan', ['TAP version 14', 'ok 1 - web'], ['passed web', 'failed']],
])('reads %s', (_, lines, expected) => {
  expect(read(lines.join('\n')).map(([name = '', result]) => `${result} ${name}`.trim())).toEqual(expected);
});

it('fails if results had to be left out', () => {
  const results = read('ok x\n'.repeat(MAX_RESULTS + 1));
  expect(results).toHaveLength(MAX_RESULTS + 1);
  expect(results.at(-1)).toEqual([undefined, 'failed']);
});
