import { describe, expect, it } from 'vitest';
import { faultsOfError, faultsOfOutput, faultsOfText } from '../support/text-faults.ts';

describe('message rules', () => {
  it.each([
    'The run 7f3a has ended and cannot be changed.',
    'ampora-master version 2 is retired.',
    'To see all runs, run: blackstart runs',
    'The environment variable GATE_CODE is not set.',
    'Nobody can tell which share is wrong, and Mei Tanaka cannot be reached.',
    'The exercise Quarterly drill is overdue.',
    'The host already runs shop_db_1.',
    'Add --dead SERVICE, or name the store: "vault".',
  ])('good: %s', (text) => {
    expect(faultsOfText(text)).toEqual([]);
  });

  it.each([
    ['the dump is cut off.', 'middle of a sentence'],
    ['The file cannot be read', 'end as a sentence'],
    ['The secret is not at hand.', '"not at hand" is a retired term (use: available)'],
    ['The step is halted.', '"is halted"'],
    ['There is no run undefined.', '"undefined" is an inner name'],
    ['The run stopped at step_1.', '"step_1" is an inner name'],
    ['The run [object Object] has ended.', 'inner name'],
    ['The state is NOT_READY.', '"NOT_READY" is an inner name'],
    ['TypeError: x is not a function.', '"TypeError" is an inner name'],
  ])('bad: %s', (text, fault) => {
    expect(faultsOfText(text).join('\n')).toContain(fault);
  });

  it('a refusal says what to do next', () => {
    const message = 'There is no run 7f3a.';
    expect(faultsOfError({ code: 'not-found', message })).toEqual([`it does not say what to do next: ${message}`]);
    expect(faultsOfError({ code: 'not-found', message, hint: 'To see all runs, run: blackstart runs' })).toEqual([]);
  });

  it("finds the errors in a command's text and JSON output", () => {
    const message = 'the run is halted';
    for (const written of [
      `blackstart: ferry.md:3:1: ${message}\n`,
      `${JSON.stringify({ error: { code: 'bad', message } })}\n`,
    ])
      expect(faultsOfOutput(`Checking 3 files.\n  halted: in_a_command\n${written}`)).toHaveLength(4);
  });
});
