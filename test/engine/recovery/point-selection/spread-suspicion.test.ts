import { expect, it } from 'vitest';
import { type RestoreTestMark, toMark } from '../../../../electron/engine/recovery/point-selection/test-results.ts';
import {
  spreadSuspicion,
  type SystemHistory,
} from '../../../../electron/engine/recovery/point-selection/spread-suspicion.ts';

const ms = (hour: number): number => Date.UTC(2026, 2, 10, hour);
const at = (hour: number): string => new Date(ms(hour)).toISOString();
const hourOf = (time: string | null): number | null => (time === null ? null : (Date.parse(time) - ms(0)) / 3_600_000);

function tested(
  hour: number,
  outcome: RestoreTestMark['outcome'],
  evidence: RestoreTestMark['evidence'],
): RestoreTestMark {
  const about = { at: at(40), outcome, summary: 'The alarm. 45 files are encrypted.', check: 'files' };
  return toMark({ path: `/nas/files-${hour}.tar`, made_at: at(hour), ...evidence }, about);
}
const clean = (hour: number) => tested(hour, 'pass', { level: 'restored' });
const corrupt = (hour: number) => tested(hour, 'fail', { fault: 'corrupt' });
const accepted = (hour: number) => ({ ...clean(hour), isAccepted: true });
const tampered = (hour: number, reference: number | null = null) =>
  tested(hour, 'fail', {
    level: 'restored',
    fault: 'ransomware',
    comparison: `id${hour}`,
    last_clean_at: reference === null ? null : at(reference),
  });

const recovered = (hour: number, closed = hour) => ({
  at: ms(hour),
  closedAt: closed === Infinity ? closed : ms(closed),
});

function history(system: string, marks: RestoreTestMark[], more: Partial<SystemHistory> = {}): SystemHistory {
  return { system, sites: ['srv1'], seenAt: [], backups: [{ title: 'files', marks }], recoveries: [], ...more };
}
const seen = (...sites: [number, string][]) => ({
  seenAt: sites.map(([hour, site]) => ({ at: ms(hour), sites: [site] })),
});

/** Returns the hours of the last clean backup, the first sign and the end, for each period of the last system. */
function periods(...systems: SystemHistory[]): (number | null)[][] {
  const own = spreadSuspicion(systems).get(systems.at(-1)?.system ?? '') ?? [];
  return own.map(({ last_clean_at, first_sign_at, until }) => [last_clean_at, first_sign_at, until].map(hourOf));
}

const NIGHT = [clean(0), clean(2), tampered(4, 2), tampered(6, 2)];

it('spreads to the systems of the same host only', () => {
  const elsewhere = [history('mail', [], { sites: ['srv2'] }), history('unknown', [], { sites: [] })];
  const all = spreadSuspicion([history('shop', NIGHT), history('wiki', [clean(6)]), ...elsewhere]);
  expect([...all.keys()]).toEqual(['shop', 'wiki']);
  expect(all.get('wiki')).toEqual([
    {
      system: 'shop',
      backup: 'files',
      last_clean_at: at(2),
      first_sign_at: at(4),
      until: null,
      text: '45 files are encrypted.',
      accept_id: 'id6',
    },
  ]);
  expect(periods(history('shop', NIGHT, { sites: [] }), history('wiki', [], { sites: [] }))).toEqual([]);
});

it.each<[string, RestoreTestMark[], (number | null)[][]]>([
  ['an older clean backup is tested', [...NIGHT, clean(1)], [[2, 4, null]]],
  ['a backup just before the first sign is clean', [...NIGHT, clean(3)], [[3, 4, null]]],
  ['a backup just before the first sign is tampered', [...NIGHT, tampered(3, 2)], [[2, 3, null]]],
  ['a backup between two tampered ones passes', [...NIGHT, clean(5)], [[2, 4, null]]],
  [
    'a much older backup raises an alarm of its own',
    [...NIGHT, tampered(-9)],
    [
      [null, -9, 0],
      [2, 4, null],
    ],
  ],
  ['the next backup is corrupt', [...NIGHT, corrupt(8)], [[2, 4, null]]],
  ['a tampered backup is later found corrupt', [clean(2), tampered(4, 2), corrupt(4)], [[2, 4, null]]],
  [
    'a tampered backup is only listed again',
    [clean(2), tampered(4, 2), tested(4, 'pass', { level: 'exists' })],
    [[2, 4, null]],
  ],
  ['the reference backup was tested before the system was saved', [tampered(4, 2)], [[2, 4, null]]],
  ['the next backup is clean again', [...NIGHT, clean(8)], [[2, 4, 8]]],
  ['the latest change is accepted', [clean(2), tampered(4, 2), accepted(6), clean(6)], []],
  ['only the first change is accepted', [clean(2), accepted(4), tampered(6, 2)], [[4, 6, null]]],
])('finds the period when %s', (_, marks, expected) => {
  expect(periods(history('shop', marks), history('wiki', []))).toEqual(expected);
});

it('ends for the whole host when the attacked system is recovered there, unless the signs return', () => {
  const recoveries = [recovered(1), recovered(7)];
  expect(periods(history('shop', NIGHT, { recoveries }), history('wiki', []))).toEqual([[2, 4, 7]]);
  expect(periods(history('shop', [...NIGHT, tampered(9, 2)], { recoveries }))).toEqual([[2, 4, null]]);
  expect(periods(history('shop', NIGHT), history('wiki', [], { recoveries }))).toEqual([[2, 4, null]]);
});

it('stays for a neighbour of a system that was recovered in place, until its own recovery or the end of the incident', () => {
  const shop = (closed: number) => history('shop', NIGHT, { recoveries: [recovered(7, closed)] });
  expect(periods(shop(Infinity))).toEqual([[2, 4, 7]]);
  expect(periods(shop(Infinity), history('wiki', [clean(8)]))).toEqual([[2, 4, null]]);
  expect(periods(shop(Infinity), history('wiki', [], { recoveries: [recovered(9)] }))).toEqual([[2, 4, 9]]);
  expect(periods(shop(12), history('wiki', []))).toEqual([[2, 4, 12]]);
});

it('spreads through every host of a system, and stays with each of them', () => {
  const seenAt = [{ at: ms(5), sites: ['srv1', 'db1'] }];
  const shop = history('shop', NIGHT, { seenAt, sites: ['srv2', 'db1'], recoveries: [recovered(7)] });
  expect(periods(shop, history('wiki', [], { sites: ['srv3', 'db1'] }))).toEqual([[2, 4, 7]]);
  expect(periods(shop, history('login', [], { sites: ['srv1', 'db1'] }))).toEqual([[2, 4, null]]);
  expect(periods(shop, history('mail', [], { sites: ['srv3'] }))).toEqual([]);
});

it('stays with the old host when the attacked system is rebuilt on a new one', () => {
  const shop = history('shop', NIGHT, { sites: ['srv2'], recoveries: [recovered(7)], ...seen([5, 'srv1']) });
  const wiki = (more: Partial<SystemHistory>) => history('wiki', [], { ...seen([5, 'srv1']), ...more });
  expect(periods(shop)).toEqual([[2, 4, 7]]);
  expect(periods(shop, wiki({}))).toEqual([[2, 4, null]]);
  expect(periods(shop, wiki({ recoveries: [recovered(9)] }))).toEqual([[2, 4, 9]]);
  expect(periods(shop, wiki({ sites: ['srv2'] }))).toEqual([[2, 4, 7]]);
  expect(periods(shop, history('mail', [], { sites: ['srv2'], ...seen([3, 'srv2']) }))).toEqual([]);
});

it('ends for a system that is rebuilt on a new host first', () => {
  const login = history('login', [], { sites: ['srv2'], recoveries: [recovered(7)], ...seen([5, 'srv1']) });
  expect(periods(history('shop', NIGHT), login)).toEqual([[2, 4, 7]]);
});
