/** Exports the exercise schedule as an iCalendar file (RFC 5545). */
import { createHash } from 'node:crypto';
import ical from 'ical-generator';
import { describeEmulation } from '../../../contract/drill.ts';
import { formatCalendar } from '../../base/files/calendar-text.ts';
import type { ExerciseDate } from './calendar.ts';

/** The UID is stable for a given exercise and day, so importing the file again creates no duplicates. */
export function renderExerciseCalendar(dates: readonly ExerciseDate[], now: number): string {
  const calendar = ical({ name: 'Recovery exercises', prodId: { company: 'Blackstart', product: 'Blackstart' } });
  for (const { at, drill } of dates) {
    calendar.createEvent({
      id: `${createHash('sha256')
        .update([drill.runbook, drill.title, at.slice(0, 10)].join('\n'))
        .digest('hex')
        .slice(0, 32)}@blackstart`,
      stamp: new Date(now),
      start: new Date(at),
      allDay: true,
      summary: `${drill.title} (${drill.runbook_title})`,
      description: [
        drill.objective,
        drill.scope === null ? null : `Scope: ${drill.scope}`,
        ...drill.success.map((text) => `Success criterion: ${text}`),
        drill.rehearsal_emulates === undefined ? null : describeEmulation(drill.rehearsal_emulates),
        `Runbook: ${drill.runbook}`,
      ]
        .filter((line) => line !== null)
        .join('\n'),
    });
  }
  return formatCalendar(calendar);
}
