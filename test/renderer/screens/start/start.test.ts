import { describe, expect, it } from 'vitest';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { missingToStart } from '../../../../renderer/src/screens/start/start-draft.ts';
import { parseUtc } from '../../../../renderer/src/screens/start/IncidentStartField.tsx';
import { MISSING } from '../../../../renderer/src/screens/start/texts.ts';
import { parseLocalTime } from '../../../../renderer/src/screens/start/IncidentStartField.tsx';

const NOW = Date.parse('2026-09-15T02:36:07Z');

describe('parsing a time', () => {
  it.each([
    ['2026-09-15 01:12', '2026-09-15T01:12:00.000Z'],
    ['2026-09-15T01:12:30Z', '2026-09-15T01:12:30.000Z'],
    ['2026-09-15 01:12 UTC', '2026-09-15T01:12:00.000Z'],
    ['01:12', '2026-09-15T01:12:00.000Z'],
    ['23:50', '2026-09-14T23:50:00.000Z'],
    ['1:12', '2026-09-15T01:12:00.000Z'],
    ['2026-09-15 03:12+02:00', '2026-09-15T01:12:00.000Z'],
    ['10 min ago', '2026-09-15T02:26:07.000Z'],
  ])('reads %s', (text, iso) => {
    expect(new Date(parseUtc(text, NOW) ?? 0).toISOString()).toBe(iso);
  });

  it.each(['', 'yesterday', '2026-02-30 10:00', '2026-13-01 10:00', '25:00', '12:60', '09/08/2026 01:12'])(
    'refuses %s',
    (text) => {
      expect(parseUtc(text, NOW)).toBeNull();
    },
  );
});

describe('parsing a local time', () => {
  it.each([
    ['0:10', new Date(2026, 8, 15, 0, 10).getTime()],
    ['23:50', new Date(2026, 8, 14, 23, 50).getTime()],
    ['2026-01-02 03:12', new Date(2026, 0, 2, 3, 12).getTime()],
    ['2026-02-30 10:00', null],
    ['24:00', null],
    ['03:12 UTC', null],
  ])('of %s', (text, at) => {
    expect(parseLocalTime(text, new Date(2026, 8, 15, 0, 30).getTime())).toBe(at);
  });
});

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
