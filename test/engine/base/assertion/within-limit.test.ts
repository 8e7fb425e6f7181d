import { describe, expect, it } from 'vitest';
import { runWithTimeLimit } from '../../../../electron/engine/base/assertion/within-limit.ts';
import { evaluateExpression, type ValueTypes } from '../../../../electron/engine/runbooks/format/expression.ts';

const ENDLESS = /^(a+)+$/u;
const VICTIM = `${'a'.repeat(60)}!`;

describe('work with a limit', () => {
  it('gives its value, also when such work is done inside of it', () => {
    expect(runWithTimeLimit(() => runWithTimeLimit(() => ENDLESS.test('aa')))).toEqual({
      done: true,
      value: { done: true, value: true },
    });
  });

  it('is ended in the middle of a regular expression, and the next one works', () => {
    expect(runWithTimeLimit(() => ENDLESS.test(VICTIM), 50)).toEqual({ done: false });
    expect(runWithTimeLimit(() => 7, 50)).toEqual({ done: true, value: 7 });
  });

  it('hands on what is thrown', () => {
    expect(() =>
      runWithTimeLimit(() => {
        throw new RangeError('odd');
      }),
    ).toThrow(RangeError);
  });
});

describe('a condition of a runbook', () => {
  const types: ValueTypes = new Map([['x', 'string']]);

  it('that never ends is a fault, not the end of the engine', () => {
    expect(evaluateExpression('x.matches("^(a+)+$")', types, { x: VICTIM })).toEqual({
      kind: 'fault',
      message: expect.stringContaining('timed out after 1 second'),
    });
    expect(evaluateExpression('x.matches("^(a+)+$")', types, { x: 'aaa' })).toEqual({ kind: 'value', value: true });
  });
});

it('does not blame quick work for a stall of the laptop', () => {
  const stallsMs = [60_000, 0];
  const work = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallsMs.shift());
  expect(runWithTimeLimit(work).done).toBe(true);
});
