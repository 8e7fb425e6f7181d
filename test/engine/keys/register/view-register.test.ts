/** Tests the register view over time: what is due, which quorums are reachable, and what raises an alarm. */
import { beforeEach, describe, expect, it } from 'vitest';
import { type RecoveryKeyView, findSplitDetails } from '../../../../electron/contract/key-register.ts';
import type { JournalEvent, NewEvent } from '../../../../electron/engine/audit-log/journal/journal.ts';
import { toKeyEvent } from '../../../../electron/engine/keys/register/register.ts';
import type { KeyRegisterState } from '../../../../electron/engine/keys/register/register-state.ts';
import { emptyRegisterState, reduceRegisterEvents } from '../../../../electron/engine/keys/register/reduce-register.ts';
import { renderCalendarFile } from '../../../../electron/engine/data-folder/exercises/calendar-file.ts';
import { listDueCeremonies } from '../../../../electron/engine/data-folder/exercises/due-ceremonies.ts';
import { binomial } from '../../../../electron/engine/keys/register/quorum-view.ts';
import { keysView } from '../../../../electron/engine/keys/register/view-register.ts';
import { TEXTS } from '../../../support/texts.ts';

const BEGIN = '2026-01-10T09:00:00.000Z';
const DIGEST = 'ab'.repeat(32);
const NAMES = ['Anders', 'Mei', 'Olu', 'Katrin', 'David'];
const place = { key: 'k', version: 1, generation: 1 };
let registerState: KeyRegisterState;

function say(wall: string, ...events: NewEvent[]): void {
  reduceRegisterEvents(
    events.map((event): JournalEvent => ({ ...event, v: 1, seq: 0, prev: '', id: '', wall, boot: '', up: 0 })),
    registerState,
  );
}

function enrol(
  wall: string,
  change: { key?: string; version?: number; generation?: number; why?: 'first' | 'rotation' | 'resharing' } = {},
): void {
  const at = { key: change.key ?? place.key, version: change.version ?? 1, generation: change.generation ?? 1 };
  say(
    wall,
    toKeyEvent('escrow.enrolled', {
      ...at,
      why: change.why ?? 'first',
      title: 'K',
      purpose: 'p',
      algorithm: 'AES-256',
      scheme: 'vault',
      threshold: 3,
      total: 5,
      diffusion: null,
      commitment: { v: 1, salt: DIGEST, digest: DIGEST },
      secret_bytes: 32,
      fingerprint: null,
      kms: null,
      witnesses: 0,
      periods: { share: '6mo', quorum: '1y' },
      by: 'x',
    }),
    toKeyEvent('escrow.shares', {
      ...at,
      shares: NAMES.map((_, index) => ({
        slot: `share ${index + 1}`,
        commitment: {
          v: 1 as const,
          scheme: 'vault' as const,
          x: index + 1,
          method: 'sha256' as const,
          salt: DIGEST,
          digest: DIGEST,
        },
      })),
    }),
    ...NAMES.map((custodian, index) =>
      toKeyEvent('escrow.custody', {
        ...at,
        x: index + 1,
        by: 'x',
        custody: { custodian, role: null, acknowledged_on: null, deputy: null, place: null, bag: null, seal: null },
      }),
    ),
  );
}

function looked(wall: string, id: string, shares: readonly (readonly [number, 'match' | 'no-match'])[]): void {
  say(
    wall,
    toKeyEvent('escrow.verified', {
      id,
      ...place,
      purpose: 'routine',
      level: 'L1',
      ok: true,
      result: 'r',
      quorum: null,
      run: null,
      record: { sha256: DIGEST, size: 1 },
    }),
    toKeyEvent('escrow.verified-shares', {
      id,
      shares: shares.map(([x, result]) => ({
        x,
        generation: 1,
        result,
        level: 'L1' as const,
        seal: 'whole' as const,
        bag: null,
        new_bag: null,
        new_seal: null,
      })),
    }),
  );
}

function opened(
  wall: string,
  version: number,
  samples: readonly (readonly ['oldest' | 'newest', 'opens' | 'refused'])[],
): void {
  say(
    wall,
    toKeyEvent('escrow.samples', {
      id: wall,
      key: 'k',
      version,
      samples: samples.map(([which, verdict]) => ({
        set: 'daily',
        which,
        name: which,
        verdict,
        strength: 'authenticated' as const,
        sample_sha256: null,
      })),
    }),
  );
}

function viewAt(wall: string): RecoveryKeyView {
  const [key] = keysView(registerState, Date.parse(wall), []).keys;
  if (key === undefined) throw new Error('no key');
  return key;
}

beforeEach(() => {
  registerState = emptyRegisterState();
  enrol(BEGIN);
});

describe('an unsplit key', () => {
  const whole = { key: 'w', version: 1, generation: 1 };
  const ofWhole = (wall: string): RecoveryKeyView | undefined =>
    keysView(registerState, Date.parse(wall), []).keys.find(({ key }) => key === 'w');

  beforeEach(() => {
    say(
      BEGIN,
      toKeyEvent('escrow.enrolled', {
        ...whole,
        why: 'first',
        title: 'W',
        purpose: 'p',
        algorithm: 'X25519',
        scheme: 'age',
        threshold: 1,
        total: 1,
        diffusion: null,
        commitment: { v: 1, salt: DIGEST, digest: DIGEST },
        secret_bytes: null,
        fingerprint: null,
        kms: null,
        witnesses: 0,
        periods: { share: '6mo', quorum: '1y' },
        by: 'x',
      }),
    );
  });

  function brought(wall: string, quorum: boolean): void {
    say(
      wall,
      toKeyEvent('escrow.verified', {
        id: wall,
        ...whole,
        purpose: 'routine',
        level: quorum ? 'L3' : null,
        ok: quorum,
        result: 'r',
        quorum,
        run: null,
        record: { sha256: DIGEST, size: 1 },
      }),
    );
  }

  it('is due as one item, and is cleared once verified, also from the command line', () => {
    expect(ofWhole('2026-02-01T00:00:00Z')?.due.filter(({ level }) => level === 'L3')).toMatchObject([
      { x: 1, what: 'The whole key: verify that it is unchanged', at: '2026-07-10T09:00:00.000Z' },
    ]);
    brought('2026-08-01T09:00:00.000Z', true);
    expect(ofWhole('2026-08-02T00:00:00Z')?.due.find(({ x }) => x === 1)).toMatchObject({
      at: '2027-02-01T09:00:00.000Z',
      overdue: false,
    });
    expect(ofWhole('2026-08-02T00:00:00Z')?.versions[0]?.shares).toMatchObject([
      { state: 'verified', last: { level: 'L3', ok: true } },
    ]);
  });

  it('reports when all its versions are retired', () => {
    say('2026-03-01T00:00:00Z', toKeyEvent('escrow.retired', { key: 'w', version: 1, reason: 'r', by: 'x' }));
    expect(ofWhole('2026-03-02T00:00:00Z')).toMatchObject({
      state: 'good',
      due: [],
      why: TEXTS.allVersionsRetired,
    });
  });

  it('that did not match is red, and reported once', () => {
    brought('2026-02-01T09:00:00.000Z', false);
    const view = ofWhole('2026-02-02T00:00:00Z');
    expect(view?.state).toBe('bad');
    expect(view?.alarms.filter(({ kind }) => kind === 'share-wrong' || kind === 'key-wrong')).toMatchObject([
      { words: 'The whole key does not match its enrolled fingerprint' },
    ]);
  });
});

describe('shares', () => {
  it('are due six months after their last check, then overdue and red', () => {
    expect(viewAt('2026-02-01T00:00:00Z').due.find(({ x }) => x === 1)).toMatchObject({
      level: 'L1',
      at: '2026-07-10T09:00:00.000Z',
      overdue: false,
    });
    expect(viewAt('2026-07-11T00:00:00Z')).toMatchObject({
      state: 'bad',
      versions: [{ quorum: { verified: [], state: 'bad' } }],
    });
  });

  it('cause a warning at exactly the threshold, and are red below it', () => {
    looked('2026-02-01T00:00:00Z', 'a', [
      [1, 'no-match'],
      [2, 'no-match'],
    ]);
    expect(viewAt('2026-02-02T00:00:00Z').versions[0]?.quorum).toMatchObject({
      verified: [3, 4, 5],
      quorums: 1,
      state: 'warning',
    });
    looked('2026-02-03T00:00:00Z', 'b', [[3, 'no-match']]);
    expect(viewAt('2026-02-04T00:00:00Z')).toMatchObject({
      state: 'bad',
      versions: [{ quorum: { verified: [4, 5], quorums: 0, state: 'bad' } }],
    });
    looked('2026-02-05T00:00:00Z', 'c', [
      [1, 'match'],
      [2, 'match'],
      [3, 'match'],
    ]);
    expect(viewAt('2026-02-06T00:00:00Z').versions[0]?.quorum.state).toBe('good');
  });

  it('of an absent custodian are verified but unreachable until the day after their return', () => {
    say(
      BEGIN,
      ...NAMES.slice(0, 3).map((custodian) =>
        toKeyEvent('escrow.away', { custodian, away: true, until: '2026-02-10', by: 'x' }),
      ),
    );
    expect(viewAt('2026-02-10T12:00:00Z').versions[0]?.quorum).toMatchObject({
      verified: [1, 2, 3, 4, 5],
      reachable: [4, 5],
      quorums: 0,
      state: 'bad',
    });
    expect(viewAt('2026-02-11T00:00:00Z').versions[0]?.quorum).toMatchObject({ quorums: 10, state: 'good' });
  });

  it('of a former custodian no longer count and require a re-split; enough of them turn the key red', () => {
    say(BEGIN, toKeyEvent('escrow.custodian-revoked', { custodian: 'Mei', reason: 'left', by: 'x' }));
    const one = viewAt('2026-01-11T00:00:00Z');
    expect(one.alarms).toContainEqual(expect.objectContaining({ kind: 'custodian-left', severity: 'warning' }));
    expect(one.due.find(({ level }) => level === 'L3')?.at).toBe('2027-01-10T09:00:00.000Z');
    say(
      BEGIN,
      ...['Olu', 'David'].map((custodian) =>
        toKeyEvent('escrow.custodian-revoked', { custodian, reason: 'left', by: 'x' }),
      ),
    );
    expect(viewAt('2026-01-11T00:00:00Z').alarms).toContainEqual(
      expect.objectContaining({ kind: 'custodian-left', severity: 'bad' }),
    );
  });

  it('that change custodian make the quorum and backup tests due within a month', () => {
    opened('2026-01-12T00:00:00Z', 1, [
      ['oldest', 'opens'],
      ['newest', 'opens'],
    ]);
    say(
      '2026-03-01T00:00:00.000Z',
      toKeyEvent('escrow.custody', {
        ...place,
        x: 1,
        by: 'x',
        custody: {
          custodian: 'Nora',
          role: null,
          acknowledged_on: null,
          deputy: null,
          place: null,
          bag: null,
          seal: null,
        },
      }),
    );
    const due = viewAt('2026-03-02T00:00:00Z').due.filter(({ level }) => level !== 'L1');
    expect(due.map(({ level, at }) => [level, at])).toEqual([
      ['L3', '2026-03-31T00:00:00.000Z'],
      ['L4', '2026-03-31T00:00:00.000Z'],
    ]);
    expect(due[0]?.what).toContain('share 1 was transferred from Anders to Nora');
  });
});

describe('the matrix', () => {
  it('goes from untested to one sample to verified, and is overdue after a year', () => {
    expect(viewAt('2026-02-01T00:00:00Z').alarms.map(({ kind }) => kind)).toContain('never-proven');
    opened('2026-02-01T00:00:00Z', 1, [['newest', 'opens']]);
    expect(viewAt('2026-02-02T00:00:00Z').matrix[0]).toMatchObject({ level: 'L4', state: 'warning' });
    opened('2026-02-03T00:00:00Z', 1, [['oldest', 'opens']]);
    expect(viewAt('2026-02-04T00:00:00Z').matrix[0]).toMatchObject({
      level: 'L4',
      state: 'good',
      strength: 'authenticated',
    });
    expect(viewAt('2027-02-02T00:00:00Z').matrix[0]).toMatchObject({ state: 'bad' });
  });

  it('alarms if no escrowed version decrypts the latest backup, and only warns if the next one does', () => {
    opened('2026-02-01T00:00:00Z', 1, [
      ['oldest', 'opens'],
      ['newest', 'refused'],
    ]);
    expect(viewAt('2026-02-02T00:00:00Z').alarms[0]).toMatchObject({
      kind: 'silent-rotation',
      severity: 'bad',
      set: 'daily',
    });
    enrol('2026-02-03T00:00:00.000Z', { version: 2, why: 'rotation' });
    opened('2026-02-04T00:00:00Z', 2, [
      ['newest', 'opens'],
      ['oldest', 'refused'],
    ]);
    const alarms = viewAt('2026-02-05T00:00:00Z').alarms.filter(({ kind }) => kind === 'silent-rotation');
    expect(alarms).toMatchObject([{ severity: 'warning' }]);
  });

  it('alarms if the latest backup names a key other than the escrowed one', () => {
    enrol('2026-02-03T00:00:00.000Z', { version: 2, why: 'rotation' });
    say(
      '2026-02-04T00:00:00.000Z',
      toKeyEvent('escrow.fingerprint', { key: 'k', set: 'daily', fingerprint: 'SHA256:AA BB', by: 'x' }),
    );
    expect(viewAt('2026-02-05T00:00:00Z').alarms.map(({ kind }) => kind)).not.toContain('silent-rotation'); // There is nothing to compare with.
  });

  it('shows a rehearsal that used the key as L5, until a later backup does not decrypt', () => {
    const run = { run: 'r1', actor: 'engine' };
    say('2026-02-01T00:00:00Z', {
      ...toKeyEvent('escrow.samples', {
        id: 'a',
        key: 'k',
        version: 1,
        samples: [
          {
            set: 'daily',
            which: 'newest',
            name: 'n',
            verdict: 'opens',
            strength: 'authenticated',
            sample_sha256: null,
          },
        ],
      }),
      ...run,
    });
    say('2026-02-01T01:00:00Z', { type: 'run.finished', ...run, data: { state: 'succeeded' } });
    expect(viewAt('2026-02-02T00:00:00Z').matrix[0]).toMatchObject({ level: 'L5', state: 'good' });
    opened('2026-03-01T00:00:00Z', 1, [['newest', 'refused']]);
    expect(viewAt('2026-03-02T00:00:00Z').matrix[0]).toMatchObject({ state: 'bad' });
  });
});

describe('generations', () => {
  it('leave old shares outstanding until they are destroyed', () => {
    enrol('2026-02-01T00:00:00.000Z', { generation: 2, why: 'resharing' });
    expect(viewAt('2026-02-02T00:00:00Z').alarms).toContainEqual(expect.objectContaining({ kind: 'not-destroyed' }));
    say(
      '2026-02-03T00:00:00.000Z',
      toKeyEvent('escrow.destroyed', { ...place, shares: [1, 2, 3, 4, 5], how: 'shredded', by: 'x', witness: 'y' }),
    );
    const view = viewAt('2026-02-04T00:00:00Z');
    expect(view.alarms.map(({ kind }) => kind)).not.toContain('not-destroyed');
    expect(view.versions[0]?.generations[0]).toMatchObject({
      outstanding: [],
      superseded_at: '2026-02-01T00:00:00.000Z',
    });
  });
});

describe('the calendar', () => {
  const ceremoniesAt = (wall: string) => listDueCeremonies({ keys: [viewAt(wall)], history: [] });

  it('has one ceremony for each day on which verifications are due', () => {
    const days = ceremoniesAt('2026-02-09T10:00:00Z').map(({ at, tasks, overdue_days }) => [
      at.slice(0, 10),
      tasks.length,
      overdue_days,
    ]);
    expect(days).toEqual([
      ['2026-02-09', 1, 1],
      ['2026-07-10', 5, 0],
      ['2027-01-10', 1, 0],
    ]);
  });

  it('keeps the IDs of its events when a verification moves their dates', () => {
    const before = renderCalendarFile(ceremoniesAt(BEGIN), 0);
    expect(before).toContain('DTSTART;VALUE=DATE:20260710');
    looked(
      '2026-02-01T00:00:00Z',
      'v1',
      NAMES.map((_, index) => [index + 1, 'match']),
    );
    const after = renderCalendarFile(ceremoniesAt('2026-02-02T00:00:00Z'), 0);
    expect(after).toContain('DTSTART;VALUE=DATE:20260801');
    expect(after.match(/^UID:.*$/gmu)).toEqual(before.match(/^UID:.*$/gmu));
    expect(new Set(after.match(/^UID:.*$/gmu)).size).toBe(3);
  });
});

describe('a lost sheet and a leaver', () => {
  const lose = (x: number) => say(BEGIN, toKeyEvent('escrow.lost', { ...place, x, reason: 'moved', by: 'x' }));
  const advice = () => viewAt(BEGIN).alarms.filter(({ remedy }) => remedy !== undefined);

  beforeEach(() => {
    lose(1);
    say(BEGIN, toKeyEvent('escrow.custodian-revoked', { custodian: 'Mei', reason: 'left', by: 'x' }));
  });

  it('are counted together, and call for a re-split below the threshold', () => {
    expect(advice()).toMatchObject([{ severity: 'warning', remedy: 'reshare' }]);
    expect(advice()[0]?.words).toContain('2 of 5 shares are outside your control, 1 short of the 3');
  });

  it('count once if the lost sheet is the leaver’s', () => {
    lose(2);
    expect(advice()).toMatchObject([{ remedy: 'reshare' }]);
  });

  it('call for a new key, and not for a re-split, at the threshold', () => {
    lose(3);
    expect(advice()).toMatchObject([{ severity: 'bad', remedy: 'rotate' }]);
  });

  it("advise a rotation of the kit's key, and say what the sheets open", () => {
    registerState = emptyRegisterState();
    enrol(BEGIN, { key: 'snapshots' });
    say(BEGIN, toKeyEvent('escrow.kit-key', { key: 'snapshots' }));
    for (const x of [1, 2, 3])
      say(BEGIN, toKeyEvent('escrow.lost', { ...place, key: 'snapshots', x, reason: 'moved', by: 'x' }));
    const { alarms } = viewAt(BEGIN);
    expect(alarms).toContainEqual(
      expect.objectContaining({ remedy: 'rotate', words: expect.stringContaining('every copy of the recovery kit') }),
    );
  });

  it('are not among the shares to destroy after a re-split, but are still counted', () => {
    enrol(BEGIN, { generation: 2, why: 'resharing' });
    const words = viewAt(BEGIN).alarms.find(({ kind }) => kind === 'not-destroyed')?.words;
    expect(words).toMatch(/: share 3 \(Olu\), share 4 \(Katrin\), share 5 \(David\)\. .*2 of 5 shares are outside/u);
  });

  it('leave only the leaver’s place open on the new sheets', () => {
    expect(findSplitDetails(viewAt(BEGIN))).toMatchObject({ threshold: 3, people: NAMES.with(1, '') });
  });
});

describe('counting quorums', () => {
  it('saturates instead of overflowing on large numbers', () => {
    expect([binomial(5, 3), binomial(2, 3), binomial(10, 5), binomial(255, 127)]).toEqual([
      10,
      0,
      252,
      Number.MAX_SAFE_INTEGER,
    ]);
  });
});
