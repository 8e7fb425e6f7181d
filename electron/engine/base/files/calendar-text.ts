import type { ICalCalendar } from 'ical-generator';

/** RFC 5545 requires CRLF after the last line too. The library omits it, and strict parsers then reject the file. */
export function formatCalendar(calendar: ICalCalendar): string {
  return `${calendar.toString().trimEnd()}\r\n`;
}
