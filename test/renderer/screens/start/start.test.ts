import { describe, expect, it } from 'vitest';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { missingToStart } from '../../../../renderer/src/screens/start/start-draft.ts';
import { MISSING } from '../../../../renderer/src/screens/start/texts.ts';

describe('missing start input', () => {
  const prepared = (part: Partial<MethodResult<'run.prepare'>> = {}): MethodResult<'run.prepare'> => ({
    questions: [],
    of_places: [],
    of_tests: [],
    copies: [],
    doubt: null,
    outage: null,
    signature: { state: 'signed', signers: [] },
    readiness: 'READY',
    operators: [],
    needs: [],
    ...part,
  });
  const given = { unsigned: '', notReady: '', confirmed: false, withoutIsolation: false };
  const nobody = { person: '', present: false };
  const question = {
    name: 'to',
    type: 'host',
    prompt: 'Restore to',
    required: true,
    values: null,
    value: 'db',
    candidates: [],
    problem: null,
  };

  it('is empty for a rehearsal without requirements', () => {
    expect(missingToStart([prepared()], given, nobody, 'rehearsal')).toBeNull();
  });

  it('is reported one field at a time, in form order', () => {
    const all = prepared({ questions: [question], confirm: ['to'], needs: ['unsigned', 'not-ready', 'operator'] });
    const answered = { ...given, confirmed: true, notReady: 'why', unsigned: 'why' };
    expect(missingToStart([all], answered, nobody, 'live')).toBe(MISSING.enrolment);
    expect(missingToStart([prepared(), all], answered, { person: 'jonas', present: false }, 'live')).toBe(
      MISSING.passphrase,
    );
    const steps = [given, { ...given, confirmed: true }, { ...given, confirmed: true, notReady: 'why' }, answered];
    expect(steps.map((step) => missingToStart([all], step, { person: 'jonas', present: true }, 'live'))).toEqual([
      MISSING.values,
      MISSING.notReady,
      MISSING.unsigned,
      null,
    ]);
  });

  it('excludes a prefilled parameter until it is cleared', () => {
    expect(missingToStart([prepared({ questions: [question] })], given, nobody, 'rehearsal')).toBeNull();
    expect(missingToStart([prepared({ questions: [{ ...question, value: ' ' }] })], given, nobody, 'rehearsal')).toBe(
      MISSING.value('Restore to'),
    );
  });

  it('includes a parameter that the engine rejects, and a blank reason', () => {
    expect(
      missingToStart(
        [prepared({ questions: [{ ...question, problem: 'a host name' }] })],
        { ...given, confirmed: true },
        nobody,
        'rehearsal',
      ),
    ).toBe('Restore to: a host name');
    expect(
      missingToStart([prepared({ needs: ['unsigned'] })], { ...given, unsigned: '   ' }, nobody, 'live'),
    ).toContain(MISSING.unsigned);
  });
});
