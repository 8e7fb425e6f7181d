import { describe, expect, it } from 'vitest';
import {
  type ValueType,
  checkExpression,
  evaluateExpression,
  parseInstant,
} from '../../../../electron/engine/runbooks/format/expression.ts';

const TYPES = new Map<string, ValueType>([
  ['target', 'string'],
  ['n', 'int'],
  ['share', 'number'],
  ['ok', 'bool'],
  ['at', 'datetime'],
  ['patience', 'duration'],
]);

describe('a condition', () => {
  it.each([
    ['target == "kubernetes" && ok', { target: 'kubernetes', ok: 'true' }, true],
    ['target == "kubernetes" && ok', { target: 'vm', ok: 'true' }, false],
    ['n >= 3', { n: '3' }, true],
    ['n == 9007199254740993', { n: '9007199254740993' }, true],
    ['share < 0.5', { share: '0.25' }, true],
    ['share < 1', { share: '0.25' }, true],
    ['at < timestamp("2026-05-01T00:00:00Z")', { at: '2026-04-25 14:30:00+00' }, true],
    ['at < timestamp("2026-05-01T00:00:00Z")', { at: '1777127400' }, true],
    ['patience > duration("1h")', { patience: '1h30m' }, true],
    ['target in ["vm", "bare"]', { target: 'vm' }, true],
    ['target.startsWith("v")', { target: 'vm' }, true],
  ])('%s with %j is %s', (text, values, value) => {
    expect(checkExpression(text, TYPES)).toEqual({ ok: true });
    expect(evaluateExpression(text, TYPES, values)).toEqual({ kind: 'value', value });
  });

  it('is unset if a deciding variable has no value', () => {
    expect(evaluateExpression('ok', TYPES, {})).toEqual({ kind: 'unset', name: 'ok' });
    expect(evaluateExpression('target == "vm" && ok', TYPES, { target: 'vm' })).toEqual({ kind: 'unset', name: 'ok' });
    expect(evaluateExpression('n > 1', TYPES, { target: 'vm' })).toEqual({ kind: 'unset', name: 'n' });
  });

  it('is evaluated without a variable that cannot affect the result', () => {
    expect(evaluateExpression('target == "kubernetes" && ok', TYPES, { target: 'vm' })).toEqual({
      kind: 'value',
      value: false,
    });
  });

  it('is evaluated even if an unused parameter cannot be parsed', () => {
    expect(evaluateExpression('target == "vm"', TYPES, { target: 'vm', n: '{{scratch.pg.port}}' })).toEqual({
      kind: 'value',
      value: true,
    });
  });

  it('reports type errors', () => {
    expect(evaluateExpression('n > 1', TYPES, { n: 'many' })).toMatchObject({
      kind: 'fault',
      message: expect.stringContaining('not a valid int'),
    });
    expect(evaluateExpression('ok', TYPES, { ok: 'yes' })).toMatchObject({ kind: 'fault' });
    expect(evaluateExpression('at == at', TYPES, { at: 'noon' })).toMatchObject({ kind: 'fault' });
    expect(evaluateExpression('patience == patience', TYPES, { patience: 'long' })).toMatchObject({ kind: 'fault' });
    expect(evaluateExpression('1 / 0 == n', TYPES, { n: '1' })).toMatchObject({ kind: 'fault' });
  });

  it('is validated before anything runs, with the error position', () => {
    expect(checkExpression('ok && gone', TYPES)).toMatchObject({
      ok: false,
      offset: 6,
      message: expect.stringContaining('gone'),
    });
    expect(checkExpression('n == "x"', TYPES)).toMatchObject({ ok: false, offset: 0 });
    expect(checkExpression('n + 1', TYPES)).toMatchObject({
      ok: false,
      message: expect.stringContaining('must be of type bool'),
    });
    expect(checkExpression('ok &&', TYPES)).toMatchObject({ ok: false, offset: 5 });
    expect(checkExpression('', TYPES)).toMatchObject({ ok: false });
    expect(checkExpression(`${'('.repeat(100)}ok${')'.repeat(100)}`, TYPES)).toMatchObject({ ok: false });
  });

  it('can access only its variables', () => {
    for (const text of ['constructor == 1', '__proto__ == 1', 'target.constructor == 1', 'process.exit() == 1'])
      expect(checkExpression(text, TYPES).ok).toBe(false);
  });
});

describe('parsing a time', () => {
  it('supports the three parameter formats', () => {
    for (const text of ['2026-04-25T14:30:00Z', '2026-04-25 14:30:00+00', '2026-04-25 16:30:00+02:00', '1777127400'])
      expect(parseInstant(text)?.toISOString()).toBe('2026-04-25T14:30:00.000Z');
    expect(parseInstant('2026-02-30T00:00:00Z')).toBeNull();
  });
});
