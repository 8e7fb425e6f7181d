import { describe, expect, it } from 'vitest';
import { NOTHING_SAID } from '../../electron/contract/closing.ts';
import { type ChosenRestorePoint, LATE_BACKUP } from '../../electron/contract/restore-points.ts';
import { summariseIncident } from '../../electron/contract/summarise-incident.ts';
import type { IncidentSummary } from '../../electron/contract/incident-summary.ts';
import { describeIncidentPage } from '../../electron/contract/incident-page.ts';
import { runView } from '../support/run-view.ts';

const COPY: ChosenRestorePoint = {
  slot: 'copy_of_database',
  title: 'database',
  name: 'shop-2026-03-03.sql',
  source: '/backups/shop-2026-03-03.sql',
  size: 4096,
  made_at: '2026-03-03T02:00:00Z',
  standing: 'proven',
  note: '',
  proven_at: '2026-03-03T03:30:00Z',
  newest_at: null,
  newer: 0,
  newer_failed: 0,
  newer_proven: 0,
};

function firstPage(
  copy: Partial<ChosenRestorePoint>,
  unkept: string[] = [],
  loss: Partial<IncidentSummary['systems'][number]> = {},
): string {
  const outage: IncidentSummary = {
    since: '2026-03-04T03:20:00Z',
    what: '',
    attempts: [],
    closing: { ...NOTHING_SAID, unkept, by: 'Kim', at: '2026-03-04T04:10:00Z', unattended: false },
    systems: [
      {
        system: 'shop',
        state: 'back',
        said: 'yes',
        back_at: '2026-03-04T04:00:00Z',
        back_by: null,
        down_s: 2400,
        rto_s: null,
        lost_s: 25 * 3600 + 20 * 60,
        rpo_s: null,
        newest_at: COPY.made_at,
        is_by_copy: true,
        copies: [{ ...COPY, ...copy }],
        ...loss,
      },
    ],
  };
  return JSON.stringify(describeIncidentPage(outage));
}

describe('page one of an incident report', () => {
  it('shows both dates and the minutes of a data loss that spans midnight', () => {
    expect(firstPage({})).toContain('between 2026-03-03 02:00 and 2026-03-04 03:20 UTC');
    expect(firstPage({})).toContain('25 h 20 min');
  });

  it('lists the action items of a rebuild once, although the operator reported none', () => {
    const handover = { dns: [], paused: [], action_items: ['Backups of the new site are not running yet'] };
    const run = runView({ mode: 'live', rebuild: { site: 'server', server: null, snapshot: null, handover } });
    const closing = { ...NOTHING_SAID, unkept: [], by: 'Kim', at: '2026-03-04T04:10:00Z', unattended: false };
    const { sections } = describeIncidentPage(summariseIncident([run, { ...run, id: 'second' }], closing));
    expect(sections.flatMap(({ paragraphs }) => paragraphs).filter((text) => text.startsWith('Backups of'))).toEqual([
      'Backups of the new site are not running yet.',
    ]);
  });

  it('spells out both objectives', () => {
    expect(firstPage({}, [], { rto_s: 3600 })).toMatch(
      /within the 1 h RTO \(recovery time objective\).*no RPO \(recovery point objective\) set/u,
    );
  });

  it('reports no data loss only if no backup is from after the start of the outage', () => {
    expect(firstPage({}, [], { lost_s: 0, is_by_copy: false })).toContain(
      'No data written before the incident was lost',
    );
    const late = firstPage({}, [], { lost_s: null, newest_at: null, has_late_copy: true });
    expect(late).toContain('The data loss is unknown.');
    expect(late).toContain(LATE_BACKUP.warning);
    expect(late).toContain('does not contain the damage');
  });

  it('lists an untested newer backup as an open item', () => {
    expect(firstPage({ newer: 1 })).toContain('Test the newer backup');
    expect(firstPage({ newer: 1, newer_proven: 1 })).not.toContain('Test the newer backup');
  });

  it('lists a corrected parameter that is not saved in the runbook as an open item', () => {
    expect(firstPage({}, ['The port is 5433'])).toContain('has not been saved to the runbook yet. The port is 5433.');
    expect(firstPage({})).not.toContain('correction');
  });
});
