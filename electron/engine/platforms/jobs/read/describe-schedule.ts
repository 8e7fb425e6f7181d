/** Puts the usual schedules into words that follow "Runs". Any other is quoted as it is. */

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday', 'Sunday'];
const MAX_LENGTH = 200;

const isNumber = (field: string): boolean => /^\d{1,2}$/u.test(field);

export function describeCronTimes(times: string): string {
  return (cronInWords(times) ?? `on the cron schedule ${times}`).slice(0, MAX_LENGTH);
}

function cronInWords(times: string): string | null {
  if (times === '@reboot') return 'at every boot';
  if (times.startsWith('@')) return times === '@midnight' ? 'daily' : times.slice(1);
  const [minute = '', hour = '', day = '', month = '', weekday = ''] = times.split(' ');
  if (month !== '*') return null;
  if (!isNumber(hour)) return day === '*' && weekday === '*' ? withinDay(minute, hour) : null;
  if (!isNumber(minute)) return null;
  const at = `at ${hour.padStart(2, '0')}:${minute.padStart(2, '0')}`;
  if (day !== '*') return isNumber(day) && weekday === '*' ? `on day ${day} of each month ${at}` : null;
  if (weekday === '*') return `daily ${at}`;
  if (/^(?:1-5|mon-fri)$/iu.test(weekday)) return `on weekdays ${at}`;
  const name = DAYS[Number(weekday)] ?? DAYS.find((one) => one.slice(0, 3).toLowerCase() === weekday.toLowerCase());
  return name === undefined ? null : `every ${name} ${at}`;
}

function withinDay(minute: string, hour: string): string | null {
  const hours = every(hour, 24, 'hour');
  if (isNumber(minute)) return hours && `${hours} at minute ${Number(minute)}`;
  return hour === '*' ? every(minute, 60, 'minute') : null;
}

/** A step that does not divide its range gives uneven intervals. */
function every(field: string, range: number, unit: string): string | null {
  const step = field === '*' ? 1 : Number(/^\*\/(\d+)$/u.exec(field)?.[1]);
  if (range % step !== 0) return null;
  return step === 1 ? `every ${unit}` : `every ${step} ${unit}s`;
}

/** @param valuesOf Returns the values of one of the timer's directives. */
export function describeTimer(valuesOf: (directive: string) => string[]): string {
  const parts = [
    ...valuesOf('OnCalendar').map(describeCalendar),
    ...['OnUnitActiveSec', 'OnUnitInactiveSec'].flatMap(valuesOf).map((span) => `every ${span}`),
    ...['OnBootSec', 'OnStartupSec'].flatMap(valuesOf).map((span) => `${span} after boot`),
  ];
  return parts.join(', and ').slice(0, MAX_LENGTH) || 'on a timer';
}

function describeCalendar(value: string): string {
  if (/^[a-z]+ly$/u.test(value)) return value;
  const time = /^(?:\*-\*-\* )?(\d\d?:\d\d)(?::00)?$/u.exec(value)?.[1];
  return time === undefined ? `on the schedule ${value}` : `daily at ${time.padStart(5, '0')}`;
}
