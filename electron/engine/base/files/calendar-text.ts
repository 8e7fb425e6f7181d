import type { ICalCalendar } from 'ical-generator';

/** RFC 5545 wants an end behind every line, also the last one, which the library leaves out; strict readers refuse the file then. */
export function formatCalendar(calendar: ICalCalendar): string {
  return `${calendar.toString().trimEnd()}\r\n`;
}
