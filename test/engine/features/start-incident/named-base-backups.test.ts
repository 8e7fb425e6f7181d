/** Where the replay stops by default if a parameter names its base backup. */
import { expect, it } from 'vitest';
import {
  createTimeline,
  type PointStatus,
  proposeRestorePoint,
  selectRestorePoint,
} from '../../../../electron/contract/restore-timeline.ts';
import { keepNamedBases } from '../../../../electron/engine/features/start-incident/named-base-backups.ts';

const day = (number: number): string => `2026-03-0${number}T02:00:00.000Z`;
const START = '2026-03-04T12:00:00.000Z';

const BASES: { name: string; from: string; to: string; status: PointStatus }[] = [
  { name: 'expired', from: day(1), to: day(2), status: 'verified' },
  { name: 'sound', from: day(3), to: day(6), status: 'verified' },
  { name: 'broken', from: day(4), to: day(6), status: 'failed' },
];

it.each([
  ['sound', START],
  ['/nas/base/sound', START],
  ['broken', START],
  ['expired', undefined],
])('replays %s to %s', (copy, time) => {
  const unknown = { size: 1, newest_at: null, proven_at: null, note: '' };
  const points = BASES.map(({ name, from, status }) => ({ ...unknown, name, value: name, made_at: from, status }));
  const range = { timeline: 1, end_lsn: null, ends_at_gap: false };
  const coverage = BASES.map(({ name, from, to }) => ({ ...range, copy: name, from, to }));
  const track = { title: 'db', param: 'copy', runbook: 'shop', check: null, is_leading: true, problem: null };
  const tracks = [{ ...track, points, wal: { coverage } }];
  const system = { system: 'shop', title: '', runbook: 'shop', rpo_s: null, tracks, snapshots: [], suspicions: [] };
  const timeline = keepNamedBases(createTimeline([system]), () => ({ copy }), Date.parse(START));
  const at = proposeRestorePoint(timeline, { outage_at: START, is_attack: false }) ?? '';
  expect(selectRestorePoint(timeline, at, START).systems[0]?.params['recovery_time']).toBe(time);
});
