/** Parses `restore.target`, which may name its time zone as PostgreSQL does. */
import { parseTypedTime, type TypedTime } from '../../../../contract/typed-time.ts';
import { attempt } from '../../../base/platform/attempt.ts';

const HOUR_MS = 3_600_000;
/** Hours east of UTC, as in PostgreSQL's default abbreviations. */
const ABBREVIATIONS = new Map(
  Object.entries({
    HST: -10,
    AKST: -9,
    AKDT: -8,
    PST: -8,
    PDT: -7,
    MST: -7,
    MDT: -6,
    CST: -6,
    CDT: -5,
    EST: -5,
    EDT: -4,
    AST: -4,
    ADT: -3,
    BRT: -3,
    WET: 0,
    BST: 1,
    CET: 1,
    MET: 1,
    WAT: 1,
    CEST: 2,
    MEST: 2,
    EET: 2,
    IST: 2,
    SAST: 2,
    EEST: 3,
    MSK: 3,
    EAT: 3,
    PKT: 5,
    ICT: 7,
    HKT: 8,
    SGT: 8,
    AWST: 8,
    JST: 9,
    KST: 9,
    ACST: 9.5,
    AEST: 10,
    ACDT: 10.5,
    AEDT: 11,
    NZST: 12,
    NZDT: 13,
  }),
);

function offsetAt(timeZone: string, at: number): number | null {
  const text = attempt(() => new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }).format(at));
  if (text === null) return null;
  const [, sign, hours = '0', minutes = '0'] = /GMT([+-])(\d\d):(\d\d)/u.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) + Number(minutes) / 60) * HOUR_MS;
}

export function parsePostgresTime(text: string): TypedTime {
  const [, wallClock, zone = ''] = /^(.*:[\d.]+) ([A-Za-z]{3,4}|[A-Za-z]+\/[\w/+-]+)$/u.exec(text.trim()) ?? [];
  const local = parseTypedTime(wallClock ?? '', null);
  if ('problem' in local) return parseTypedTime(text, null);
  const hours = ABBREVIATIONS.get(zone.toUpperCase());
  if (hours !== undefined) return { ...local, at: local.at - hours * HOUR_MS };
  // The offset depends on the instant, which the first guess is close to.
  const guess = zone.includes('/') ? offsetAt(zone, local.at) : null;
  const offset = guess === null ? null : offsetAt(zone, local.at - guess);
  return offset === null ? parseTypedTime(text, null) : { ...local, at: local.at - offset };
}
