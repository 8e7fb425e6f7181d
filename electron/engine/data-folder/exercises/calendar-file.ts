/** Exports exercises and key ceremonies as an iCalendar file (RFC 5545). */
import { hash } from 'node:crypto';
import ical, { ICalAlarmType } from 'ical-generator';
import {
  type CalendarEntry,
  describeEmulation,
  type ScheduledCeremony,
  type ScheduledExercise,
} from '../../../contract/exercises.ts';
import { DAY_S } from '../../../contract/wording.ts';

const REMINDER_S = 7 * DAY_S;

interface CalendarEvent {
  /** What the UID is derived from, so that importing the file again creates no duplicates. */
  identity: readonly (string | number)[];
  summary: string;
  description: string;
}

export function renderCalendarFile(entries: readonly CalendarEntry[], now: number): string {
  const calendar = ical({ name: 'Recovery exercises', prodId: { company: 'Blackstart', product: 'Blackstart' } });
  for (const entry of entries) {
    const { identity, ...texts } = entry.kind === 'ceremony' ? ofCeremony(entry, entries) : ofExercise(entry);
    const id = `${hash('sha256', identity.join('\n')).slice(0, 32)}@blackstart`;
    const event = calendar.createEvent({ id, stamp: new Date(now), start: new Date(entry.at), allDay: true, ...texts });
    event.createAlarm({ type: ICalAlarmType.display, trigger: REMINDER_S });
  }
  // RFC 5545 requires CRLF after the last line too. The library omits it, and strict parsers then reject the file.
  return `${calendar.toString().trimEnd()}\r\n`;
}

function ofExercise(drill: ScheduledExercise): CalendarEvent {
  const lines = [
    drill.objective,
    drill.scope === null ? null : `Scope: ${drill.scope}`,
    ...drill.success.map((text) => `Success criterion: ${text}`),
    drill.rehearsal_emulates === undefined ? null : describeEmulation(drill.rehearsal_emulates),
    `Runbook: ${drill.runbook}`,
  ];
  return {
    identity: [drill.runbook, drill.title, drill.at.slice(0, 10)],
    summary: `${drill.title} (${drill.runbook_title})`,
    description: lines.filter((line) => line !== null).join('\n'),
  };
}

/** The identity has no date, so a later export moves the event of a ceremony that was held. */
function ofCeremony(ceremony: ScheduledCeremony, all: readonly CalendarEntry[]): CalendarEvent {
  const { key, version, title, tasks } = ceremony;
  const ofVersion = all.filter((one) => one.kind === 'ceremony' && one.key === key && one.version === version);
  return {
    identity: [key, version, ofVersion.indexOf(ceremony)],
    summary: title,
    description: [...tasks, `Key: ${key}`].join('\n'),
  };
}
