import { describe, expect, it } from 'vitest';
import { warnOfSuspectSlot } from '../../electron/contract/restore-points.ts';
import {
  createTimeline,
  listRestorePoints,
  type PointStatus,
  proposeRestorePoint,
  type RestoreTimeline,
  selectRestorePoint,
  snapToRestorePoint,
  type TimelineSystem,
  type TimelineTrack,
} from '../../electron/contract/restore-timeline.ts';
import { findSuspicion, type Suspicion } from '../../electron/contract/suspicion.ts';

/** @param time DAY HH:MM, or HH:MM on the day of the attack. */
const at = (time: string): string => {
  const [clock = '', day = '10'] = time.split(' ').toReversed();
  return new Date(`2026-03-${day}T${clock}Z`).toISOString();
};
const OUTAGE = at('05:40');
const ATTACK: Suspicion = {
  system: 'shop',
  backup: 'uploads',
  text: '45 files are encrypted.',
  accept_id: null,
  last_clean_at: at('02:00'),
  first_sign_at: at('04:00'),
  until: null,
};

type Points = Record<string, PointStatus>;

function track(title: string, points: Points, more: Partial<TimelineTrack> = {}): TimelineTrack {
  return {
    title,
    param: `${title}_copy`,
    runbook: 'book',
    check: title,
    wal: null,
    is_leading: true,
    problem: null,
    points: Object.entries(points).map(([time, status]) => ({
      name: time,
      value: time,
      size: 1,
      made_at: at(time),
      newest_at: null,
      proven_at: null,
      note: '',
      status,
    })),
    ...more,
  };
}

function system(name: string, tracks: TimelineTrack[], more: Partial<TimelineSystem> = {}): TimelineSystem {
  return { system: name, title: name, runbook: name, rpo_s: 86_400, tracks, snapshots: [], suspicions: [], ...more };
}

const snapshot = (time: string) => ({ id: time, taken_at: at(time), confirmed_at: at(time), fits: [] });
const attacked = { suspicions: [ATTACK] };

/** Login's job starts two minutes before that of the uploads, and the wiki's three minutes after. */
const night = createTimeline([
  system(
    'login',
    [track('db', { '09 01:58': 'verified', '01:58': 'verified', '03:58': 'suspect', '05:28': 'suspect' })],
    attacked,
  ),
  system(
    'shop',
    [
      track('db', { '09 01:59': 'verified', '01:59': 'verified', '03:59': 'suspect', '05:29': 'suspect' }),
      track('uploads', { '09 02:00': 'verified', '02:00': 'verified', '04:00': 'tampered', '05:30': 'tampered' }),
    ],
    { ...attacked, snapshots: ['01 12:00', '03:00', '04:10'].map(snapshot) },
  ),
  system(
    'wiki',
    [track('db', { '09 02:03': 'verified', '02:03': 'untested', '04:03': 'suspect', '05:33': 'suspect' })],
    attacked,
  ),
]);

const proposed = (timeline: RestoreTimeline) =>
  selectRestorePoint(timeline, proposeRestorePoint(timeline) ?? '', OUTAGE);
const codesAt = (timeline: RestoreTimeline, time: string): string[] => [
  ...new Set(selectRestorePoint(timeline, at(time), OUTAGE).warnings.map(({ code }) => code)),
];

describe('after an attack', () => {
  it('trusts the rest of the last clean job, and nothing later', () => {
    const isSuspect = (time: string): boolean => findSuspicion([ATTACK], Date.parse(at(time))) !== undefined;
    expect(['02:00', '02:03', '02:45', '03:58', '05:30'].map(isSuspect)).toEqual([false, false, true, true, true]);
    const soon = { ...ATTACK, first_sign_at: at('02:10') };
    expect(findSuspicion([soon], Date.parse(at('02:08')))).toBe(soon);
  });

  it('lists one restore point for each job', () => {
    expect(listRestorePoints(night).map((point) => [point.at, point.systems.map(({ status }) => status)])).toEqual([
      [at('09 02:03'), ['verified', 'verified', 'verified']],
      [at('02:03'), ['verified', 'verified', 'untested']],
      [at('04:03'), ['suspect', 'tampered', 'suspect']],
      [at('05:33'), ['suspect', 'tampered', 'suspect']],
    ]);
    expect([night.last_clean, night.signs]).toEqual([at('02:03'), [ATTACK]]);
  });

  it('proposes the last clean job for every backup, with a snapshot from before the attack', () => {
    const selection = proposed(night);
    expect(selection.systems.map(({ params }) => params)).toEqual([
      { db_copy: '01:58' },
      { db_copy: '01:59', uploads_copy: '02:00', snapshot: '01 12:00' },
      { db_copy: '02:03' },
    ]);
    expect(selection).toMatchObject({ is_clean: true, lost_s: 222 * 60, meets_rpo: true });
    expect(selection.warnings.map(({ code, system: name }) => [code, name])).toEqual([['untested', 'wiki']]);
  });

  it('warns of a later restore point, and still keeps the clean snapshot', () => {
    const selection = selectRestorePoint(night, at('05:33'), OUTAGE);
    expect([selection.is_clean, selection.systems[1]?.snapshot?.id]).toEqual([false, '01 12:00']);
    expect(codesAt(night, '05:33')).toEqual(['tampered', 'suspect']);
    expect(selection.systems[0]?.warnings[0]?.text).toMatch(/Login.*suspect.*“uploads” of Shop.*04:00.*02:00/u);
  });

  it('does not let a file time select a later snapshot, and names that one', () => {
    const later = { ...snapshot('03:00'), changed: { at: at('01:00'), last_at: at('01:00') } };
    const systems = [
      system('shop', [track('db', { '02:00': 'verified' })], { snapshots: [snapshot('09 03:00'), later] }),
    ];
    const select = (isAttack: boolean) => selectRestorePoint({ systems }, at('02:00'), OUTAGE, isAttack).systems[0];
    expect(select(false)).toMatchObject({ snapshot: { id: '03:00' }, warnings: [] });
    expect(select(true)).toMatchObject({ snapshot: { id: '09 03:00' }, warnings: [{ code: 'later-snapshot' }] });
  });

  it('warns if the only snapshot is suspect', () => {
    const late = system('shop', [track('db', { '02:00': 'verified' })], {
      ...attacked,
      snapshots: [snapshot('04:10')],
    });
    expect(proposed(createTimeline([late]))).toMatchObject({
      is_clean: false,
      warnings: [{ code: 'suspect-snapshot' }],
    });
  });

  it('proposes the least affected point with a warning if none is clean', () => {
    const suspicions = [{ ...ATTACK, last_clean_at: null }];
    const timeline = createTimeline([
      system('shop', [track('uploads', { '02:00': 'suspect', '04:00': 'tampered' })], { suspicions }),
    ]);
    expect([timeline.last_clean, proposed(timeline)]).toMatchObject([null, { at: at('02:00'), is_clean: false }]);
  });

  it('is not clean while a backup cannot be listed, because the run would restore its latest', () => {
    const tracks = [track('db', { '02:00': 'verified' }), track('uploads', {}, { problem: 'The store is locked.' })];
    expect(proposed(createTimeline([system('wiki', tracks, attacked)]))).toMatchObject({
      is_clean: false,
      warnings: [{ code: 'suspect' }, { code: 'unlisted' }],
    });
    const slot = { name: 'copy', title: 'uploads', check: null, copies: [], chosen: null, problem: null, ...attacked };
    expect(warnOfSuspectSlot(slot)).toContain('the latest is suspect');
    expect(warnOfSuspectSlot({ ...slot, before: at('02:00') })).toBeUndefined();
  });

  it('returns to the latest backup once the recovered system has a new one', () => {
    const suspicions = [{ ...ATTACK, until: at('07:00') }];
    const before = { '02:00': 'verified', '04:00': 'tampered' } as const;
    const [waiting, backedUp] = [before, { ...before, '11 02:00': 'verified' } as const].map((points) =>
      createTimeline([system('shop', [track('uploads', points)], { suspicions })]),
    );
    expect([waiting, backedUp].map((one) => one && [proposeRestorePoint(one), one.signs.length])).toEqual([
      [at('02:00'), 1],
      [at('11 02:00'), 0],
    ]);
  });

  it('maps a typed time to the job that ran then', () => {
    expect(['02:00', '03:00', '02:00:30'].map((time) => snapToRestorePoint(night, at(time)))).toEqual(
      ['02:03', '03:00', '02:00:30'].map(at),
    );
  });
});

describe('with a WAL archive', () => {
  const range = (from: string, to: string) => ({
    copy: '08 01:00',
    timeline: 1,
    from: at(from),
    to: at(to),
    end_lsn: null,
    ends_at_gap: false,
  });
  const archive = (...coverage: ReturnType<typeof range>[]) =>
    track('db', { '08 01:00': 'verified' }, { wal: { coverage } });
  const whole = archive(range('08 01:05', '05:35'));

  it('replays to the end without an attack', () => {
    expect(proposed(createTimeline([system('shop', [whole])])).systems[0]).toMatchObject({
      wal_target: null,
      lost_s: 300,
      params: { db_copy: '08 01:00' },
    });
  });

  it('passes over a base backup on a timeline that production has left', () => {
    const coverage = [
      { ...range('02:05', '03:00'), copy: '02:00' },
      { ...range('04:00', '05:35'), timeline: 2 },
    ];
    const db = track('db', { '08 01:00': 'verified', '02:00': 'verified' }, { wal: { coverage } });
    expect(proposed(createTimeline([system('shop', [db])])).systems[0]?.params).toEqual({ db_copy: '08 01:00' });
  });

  it('stops at the last clean time, even if the system has no backup from then', () => {
    const timeline = createTimeline([system('wiki', [whole], attacked)]);
    expect(proposed(timeline)).toMatchObject({ is_clean: true, systems: [{ params: { recovery_time: at('02:00') } }] });
    expect(codesAt(timeline, '05:35')).toEqual(['suspect']);
  });

  it('stops just after the other backups of the system, which the run would otherwise refuse', () => {
    const uploads = track('uploads', { '02:00': 'verified', '04:00': 'tampered' });
    const wiki = system('wiki', [track('db', { '02:20': 'verified' })], attacked);
    expect(proposed(createTimeline([system('shop', [whole, uploads], attacked), wiki])).systems[0]?.params).toEqual({
      db_copy: '08 01:00',
      uploads_copy: '02:00',
      recovery_time: at('02:00:01'),
    });
  });

  it('never replays an archive of unknown length into the attack', () => {
    const unread = track('db', { '08 01:00': 'verified' }, { wal: { coverage: null } });
    expect(proposed(createTimeline([system('wiki', [unread], attacked)])).systems[0]?.wal_target).toBe(at('02:00'));
  });

  it('stops before a gap, and says so', () => {
    const timeline = createTimeline([system('shop', [archive(range('08 01:05', '01:00'), range('03:00', '05:35'))])]);
    expect(selectRestorePoint(timeline, at('02:00'), OUTAGE)).toMatchObject({
      systems: [{ wal_target: at('01:00') }],
      warnings: [{ code: 'wal-gap' }],
    });
  });
});

describe('with an incident start', () => {
  const propose = (is_attack: boolean, ...tracks: TimelineTrack[]) =>
    proposeRestorePoint(createTimeline(tracks.map((one) => system(one.title, [one], { listed_at: at('07:00') }))), {
      outage_at: OUTAGE,
      is_attack,
    });

  it.each<[string, Points, afterAttack: string, otherwise: string]>([
    ['a later backup that passed', { '02:00': 'untested', '06:00': 'verified' }, '02:00', '02:00'],
    ['only failures before it', { '02:00': 'failed', '06:00': 'verified' }, '02:00', '06:00'],
    ['a backup from the future', { '02:00': 'untested', '08:00': 'untested' }, '02:00', '08:00'],
    ['a week of failures', { '01 02:00': 'untested', '05 02:00': 'failed', '02:00': 'failed' }, '01 02:00', '01 02:00'],
  ])('handles %s', (_, points, afterAttack, otherwise) => {
    expect([true, false].map((isAttack) => propose(isAttack, track('db', points)))).toEqual([
      at(afterAttack),
      at(otherwise),
    ]);
  });

  it('does not take a verified system back by more than a week for another', () => {
    const failing = track('wiki', { '01 02:00': 'verified', '02:00': 'failed' });
    expect(propose(false, failing, track('shop', { '01 02:00': 'verified', '02:00': 'verified' }))).toBe(at('02:00'));
  });

  it('stops a WAL archive there, and warns of what either choice costs', () => {
    const coverage = [
      { copy: '01:00', timeline: 1, from: at('01:05'), to: at('06:30'), end_lsn: null, ends_at_gap: false },
    ];
    const db = track('db', { '01:00': 'verified' }, { wal: { coverage } });
    expect([propose(true, db), propose(false, db)]).toEqual([OUTAGE, OUTAGE]);
    const timeline = createTimeline([system('shop', [db])]);
    expect(selectRestorePoint(timeline, OUTAGE, OUTAGE)).toMatchObject({
      systems: [{ params: { recovery_time: OUTAGE } }],
      warnings: [{ code: 'later-wal' }],
    });
    expect(codesAt(timeline, '06:30')).toEqual(['late']);
  });

  it.each([
    ['ends before it', '05:00', at('05:00')],
    ['is seconds ahead of the clock', '07:00:20', OUTAGE],
    ['shows that the clock is wrong', '09:00', at('09:00')],
  ])('handles a WAL archive that %s', (_, end, expected) => {
    const coverage = [
      { copy: '01:00', timeline: 1, from: at('01:05'), to: at(end), end_lsn: null, ends_at_gap: false },
    ];
    expect(propose(false, track('db', { '01:00': 'verified' }, { wal: { coverage } }))).toBe(expected);
  });
});

describe('without an attack', () => {
  const of = (...tracks: TimelineTrack[]) => createTimeline([system('shop', tracks)]);

  it.each<[string, Points, string]>([
    ['the point before a failure', { '08 02:00': 'verified', '09 02:00': 'untested', '02:00': 'failed' }, '09 02:00'],
    ['the latest point if none is verified', { '09 02:00': 'untested', '02:00': 'untested' }, '02:00'],
    ['an untested point rather than an older verified one', { '09 02:00': 'verified', '02:00': 'untested' }, '02:00'],
  ])('proposes %s', (_, points, time) => {
    expect(proposeRestorePoint(of(track('db', points)))).toBe(at(time));
  });

  it('names parts that are far apart, too late or not listed', () => {
    const db = track('db', { '02:00': 'verified' });
    const uploads = track('uploads', { '09 04:00': 'verified' });
    expect(proposed(of(db, uploads)).warnings[0]?.text).toBe('In Shop, “uploads” is 22 h older than “db”.');
    expect(codesAt(of(db), '09 04:00')).toEqual(['none-early']);
    const unlisted = of(db, track('uploads', {}, { problem: 'The store did not answer.' }));
    expect(proposed(unlisted)).toMatchObject({ lost_s: null, meets_rpo: null, warnings: [{ code: 'unlisted' }] });
    expect(proposeRestorePoint(of(track('db', {})))).toBeNull();
  });

  it('separates jobs that follow each other closely at the longest pause', () => {
    const db = track('db', { '02:00': 'verified', '02:11': 'verified' });
    const uploads = track('uploads', { '02:10': 'verified' });
    expect(listRestorePoints(of(db, uploads)).map(({ from }) => from)).toEqual([at('02:00'), at('02:10')]);
  });
});

it.each([
  { has_no_data: true, lost_s: 2400 },
  { has_no_data: false, lost_s: null },
])('knows the data loss beside a system without backups only if that has no data: %j', ({ has_no_data, lost_s }) => {
  const systems = [system('shop', [track('db', { '05:00': 'verified' })]), system('proxy', [], { has_no_data })];
  expect(selectRestorePoint({ systems }, at('05:00'), OUTAGE)).toMatchObject({ lost_s });
});
