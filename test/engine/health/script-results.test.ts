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

it('fails if results had to be left out', () => {
  const results = read('ok x\n'.repeat(MAX_RESULTS + 1));
  expect(results).toHaveLength(MAX_RESULTS + 1);
  expect(results.at(-1)).toEqual([undefined, 'failed']);
});
