import { describe, expect, it } from 'vitest';
import { runWithTimeLimit } from '../../../../electron/engine/base/assertion/within-limit.ts';
import { evaluateExpression, type ValueTypes } from '../../../../electron/engine/runbooks/format/expression.ts';

const ENDLESS = /^(a+)+$/u;
const VICTIM = `${'a'.repeat(60)}!`;

describe('a time-limited call', () => {
  it('returns its value, also when nested', () => {
    expect(runWithTimeLimit(() => runWithTimeLimit(() => ENDLESS.test('aa')))).toEqual({
      done: true,
      value: { done: true, value: true },
    });
  });

  it('is interrupted inside a regular expression, and the next call works', () => {
    expect(runWithTimeLimit(() => ENDLESS.test(VICTIM), 50)).toEqual({ done: false });
    expect(runWithTimeLimit(() => 7, 50)).toEqual({ done: true, value: 7 });
  });

  it('rethrows the error', () => {
    expect(() =>
      runWithTimeLimit(() => {
        throw new RangeError('odd');
      }),
    ).toThrow(RangeError);
  });
});

describe('a runbook condition', () => {
  const types: ValueTypes = new Map([['x', 'string']]);

  it('that never terminates is an error, and does not hang the engine', () => {
    expect(evaluateExpression('x.matches("^(a+)+$")', types, { x: VICTIM })).toEqual({
      kind: 'fault',
      message: expect.stringContaining('timed out after 1 second'),
    });
    expect(evaluateExpression('x.matches("^(a+)+$")', types, { x: 'aaa' })).toEqual({ kind: 'value', value: true });
  });
});

it('does not time out fast work when the laptop stalls', () => {
  const stallsMs = [60_000, 60_000, 60_000, 0];
  const work = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallsMs.shift());
  expect(runWithTimeLimit(work, 50).done).toBe(true);
});
