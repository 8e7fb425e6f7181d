import { expect, it } from 'vitest';
import { listRestorePoints, selectRestorePoint } from '../../../../electron/contract/restore-timeline.ts';
import { HOUR_MS, iso } from '../../../../electron/contract/wording.ts';
import { judgePoint, measureLoss } from '../../../../renderer/src/screens/start/headline.ts';
import { POINT_LOOKS } from '../../../../renderer/src/screens/start/timeline/texts.ts';
import {
  COLUMNS,
  pickRows,
  scrollTo,
  withSelection,
} from '../../../../renderer/src/screens/start/timeline/timeline-layout.ts';
import { oneOfEachCode } from '../../../support/findings.ts';
import { attackTimeline, backupTime } from '../../harness/start-scene.ts';

const timeline = attackTimeline(30, 90);
const points = listRestorePoints(timeline);
const outage = backupTime(0);
const select = (at: string) => selectRestorePoint(timeline, at, outage);

it('labels only the last clean restore point as such, and no untested one as verified', () => {
  expect([1, 2, 3].map((age) => judgePoint(timeline, select(backupTime(age))))).toEqual([
    'unclean',
    'last-clean',
    'untested',
  ]);
});

it('neither calls an incomplete restore point verified nor estimates its data loss', () => {
  const findings = oneOfEachCode('shop')
    .filter(({ code }) => code === 'backup-differs')
    .map((finding) => ({ ...finding, level: 'not-ready' as const }));
  const incomplete = structuredClone(timeline);
  for (const point of incomplete.systems.flatMap(({ tracks }) => tracks).flatMap((track) => track.points))
    if (point.status === 'verified') Object.assign(point, { status: 'incomplete', findings });
  const selection = selectRestorePoint(incomplete, backupTime(2), outage);
  expect(judgePoint(incomplete, selection)).toBe('incomplete');
  expect(selection).toMatchObject({ lost_s: null, meets_rpo: null });
});

it('compares the greatest data loss with the RPO', () => {
  const loss = (age: number) => measureLoss(select(backupTime(age)), new Map(), Date.parse(outage));
  expect(loss(2)).toEqual({ seconds: 12 * 3600, isLowerBound: false, rpo_s: 86_400, meetsRpo: true });
  expect(loss(5)).toMatchObject({ seconds: 30 * 3600, meetsRpo: false });
});

it('keeps the selection in view at every restore point', () => {
  for (const first of [0, 100, points.length])
    for (const index of points.keys()) {
      const column = index - scrollTo(first, index, points.length);
      expect(column >= 0 && column < COLUMNS).toBe(true);
    }
});

it('gives a typed time its own column, and the tampered system its own row', () => {
  const typed = iso(Date.parse(backupTime(2)) - HOUR_MS);
  expect(withSelection(points, select(typed)).at(-4)?.at).toBe(typed);
  const reversed = listRestorePoints({ systems: timeline.systems.toReversed() });
  expect(pickRows(reversed, 30)).toEqual([0, 1, 2, 3, 4, 27]);
});

it('has a different shape for each status', () => {
  const shapes = Object.values(POINT_LOOKS).map(({ shape }) => shape);
  expect(new Set(shapes).size).toBe(shapes.length);
});
