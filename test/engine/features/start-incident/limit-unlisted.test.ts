/** Tests the parameters of backups whose listing is incomplete. */
import { expect, it } from 'vitest';
import type { TimelineTrack } from '../../../../electron/contract/restore-timeline.ts';
import { limitUnlisted } from '../../../../electron/engine/features/start-incident/limit-unlisted.ts';

const START = '2026-03-02T12:00:00.000Z';
const NOW = Date.parse('2026-03-03T12:00:00Z');
const BASE = {
  name: 'base',
  value: 'base',
  size: 1,
  made_at: '2026-03-02T02:00:00Z',
  newest_at: null,
  proven_at: null,
  note: '',
  status: 'verified',
} as const;

function paramsOf(fields: Partial<TimelineTrack>, kind: 'before' | 'until', given = {}, isDeclaredIncident = false) {
  const track = { title: 'db', param: 'copy', runbook: 'shop', check: null, points: [], wal: null, problem: null };
  const tracks = [{ ...track, is_leading: true, ...fields }];
  const system = { system: 'shop', title: '', runbook: 'shop', rpo_s: null, tracks, snapshots: [], suspicions: [] };
  return limitUnlisted(
    system,
    { selected: { snapshot: 'first' }, given },
    { kind, at: Date.parse(START), isDeclaredIncident },
    NOW,
  );
}

it('leaves the snapshot of an unlisted backup to the run', () => {
  expect(paramsOf({}, 'before')).toEqual({ copy: `before ${START}` });
});

it('stops a WAL archive of unknown length at the incident start, which it need not reach after an outage', () => {
  const archive = { points: [BASE], wal: { coverage: null } };
  expect(paramsOf(archive, 'until')).toEqual({ snapshot: 'first', recovery_time: START });
  expect(paramsOf(archive, 'until', {}, true)).toEqual({ copy: `until ${START}` });
  expect(paramsOf(archive, 'before')).toEqual({ snapshot: 'first' });
});

it('also stops that archive after a named base backup, unless the backup is later', () => {
  const archive = { points: [BASE], wal: { coverage: null } };
  const later = { ...archive, points: [{ ...BASE, made_at: '2026-03-03T02:00:00Z' }] };
  expect(paramsOf(archive, 'until', { copy: 'base' }, true)).toEqual({ snapshot: 'first', recovery_time: START });
  expect(paramsOf(later, 'until', { copy: 'base' }, true)).toEqual({ snapshot: 'first' });
  expect(paramsOf(archive, 'until', { copy: 'latest' }, true)).toEqual({ snapshot: 'first' });
});

it("refuses a runbook's own restore command unless the operator names the backup", () => {
  const own = { has_own_commands: true, is_partial: true };
  expect(paramsOf(own, 'before')).toMatchObject({ code: 'waiting' });
  expect(paramsOf(own, 'before', { copy: 'latest' })).toEqual({ snapshot: 'first' });
});
