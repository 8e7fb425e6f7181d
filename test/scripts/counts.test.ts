import { describe, expect, it } from 'vitest';
import {
  closingLines,
  countsWithSecond,
  durationsOf,
  failedFiles,
  readCounts,
  withFailures,
} from '../../scripts/counts.mjs';

const report = (
  passed: number,
  failed: number,
): { numPassedTests: number; numFailedTests: number; numPendingTests: number } => ({
  numPassedTests: passed,
  numFailedTests: failed,
  numPendingTests: 0,
});

describe('the counts of a test run', () => {
  it('match the report, whether tests passed or failed', () => {
    expect(readCounts(report(3, 0), true)).toEqual({ passed: 3, failed: 0, skipped: 0, flaky: [] });
    expect(readCounts(report(3, 2), false)).toEqual({ passed: 3, failed: 2, skipped: 0, flaky: [] });
  });
  it('include a failure if the run failed outside its tests', () => {
    expect(readCounts(report(3, 0), false)).toMatchObject({ passed: 3, failed: 1 });
  });
  it('include a failure if nothing ran or nothing was written', () => {
    expect(readCounts(report(0, 0), true)).toMatchObject({ failed: 1 });
    expect(readCounts(null, true)).toMatchObject({ failed: 1 });
  });
});

describe('a run that retries its failed files', () => {
  const file = (name: string, status: string, tests: Record<string, string>) => ({
    name: `/checkout/test/e2e/${name}.test.ts`,
    status,
    assertionResults: Object.entries(tests).map(([fullName, of]) => ({ fullName, status: of })),
  });
  const first = {
    testResults: [
      file('a', 'passed', { one: 'passed', two: 'skipped' }),
      file('b', 'failed', { opens: 'passed', closes: 'failed' }),
    ],
  };
  const second = (closes: 'passed' | 'failed') => ({
    report: {
      ...report(closes === 'passed' ? 2 : 1, closes === 'passed' ? 0 : 1),
      testResults: [file('b', closes, { opens: 'passed', closes })],
    },
    good: closes === 'passed',
  });

  it('names them', () => {
    expect(failedFiles(first)).toEqual(['/checkout/test/e2e/b.test.ts']);
    expect(failedFiles(null)).toEqual([]);
  });
  it('counts and names flaky tests separately', () => {
    const counts = countsWithSecond(first, second('passed'));
    expect(counts).toEqual({ passed: 2, failed: 0, skipped: 1, flaky: ['test/e2e/b.test.ts: closes'] });
    expect(closingLines(counts)).toEqual([
      'flaky (passed on retry): test/e2e/b.test.ts: closes',
      '2 passed, 0 failed, 1 skipped, 1 flaky',
    ]);
  });
  it('keeps the failure of a test that failed twice', () => {
    const counts = countsWithSecond(first, second('failed'));
    expect(counts).toEqual({ passed: 2, failed: 1, skipped: 1, flaky: [] });
    expect(closingLines(counts)).toEqual(['2 passed, 1 failed, 1 skipped']);
  });
  it('lists the failures in its last lines, or the suite if no test failed', () => {
    const again = second('failed');
    expect(closingLines(withFailures(countsWithSecond(first, again), 'e2e', again.report))).toEqual([
      'failed: test/e2e/b.test.ts: closes',
      '2 passed, 1 failed, 1 skipped',
    ]);
    expect(withFailures(readCounts(null, false), 'e2e', null).failures).toEqual(['e2e, outside its tests']);
  });
  it('names the file when it failed outside of its tests', () => {
    const before = { testResults: [file('b', 'failed', { opens: 'skipped', closes: 'skipped' })] };
    expect(countsWithSecond(before, second('passed'))).toEqual({
      passed: 2,
      failed: 0,
      skipped: 0,
      flaky: ['test/e2e/b.test.ts'],
    });
  });
  it('has failed when the second run wrote nothing', () => {
    expect(countsWithSecond(first, { report: null, good: false })).toMatchObject({ failed: 1, flaky: [] });
  });
});

describe('the line of a failure', () => {
  const name = '/checkout/test/a.test.ts';
  const lineOf = (errors: string[], message = ''): string | undefined => {
    const assertionResults = errors.map((error) => ({ status: 'failed', fullName: 'adds', failureMessages: [error] }));
    const testResults = [{ name, status: 'failed', message, assertionResults }];
    return closingLines(withFailures(readCounts(report(0, 1), false), 'unit', { testResults }))[0];
  };
  const stack = `\n    at run (/checkout/test/support/run.ts:3:1)\n    at add (${name}:77:36)\n    at ${name}:129:23`;

  it('has the message without colours and line breaks, and the line of the test', () => {
    expect(lineOf([`Error: \u001B[31mnot\u001B[39m\n  ready${stack}`])).toBe(
      'failed: test/a.test.ts:77: adds: Error: not ready',
    );
  });
  it('has only the start of a long message', () => {
    expect(lineOf(['x'.repeat(5000) + stack])).toBe(`failed: test/a.test.ts:77: adds: ${'x'.repeat(600)}…`);
  });
  it('has the message of a failure outside the tests', () => {
    expect(lineOf([], 'Hook timed out')).toBe('failed: test/a.test.ts: Hook timed out');
  });
});

it('lists the ten slowest files before the summary', () => {
  const testResults = Array.from({ length: 12 }, (_, n) => ({
    name: `/x/test/${n}.test.ts`,
    startTime: 0,
    endTime: n * 1000,
  }));
  const lines = closingLines({ passed: 12, failed: 0, skipped: 0, flaky: [], durations: durationsOf({ testResults }) });
  expect(lines).toHaveLength(11);
  expect([lines[0], lines[9], lines[10]]).toEqual([
    'slowest:  11 s  test/11.test.ts',
    'slowest:   2 s  test/2.test.ts',
    '12 passed, 0 failed',
  ]);
});
