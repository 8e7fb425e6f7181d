import { useState } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { timeZoneName, useNow } from '../../use-now.ts';
import { parseMillis } from '../../wording.ts';
import { OUTAGE } from './texts.ts';
import './start.css';
import { parseTypedTime } from '../../../../electron/contract/typed-time.ts';

/** A timestamp, '' if the field is empty, or null if the input is invalid or in the future. */
export type IncidentStartInput = string | null;

/**
 * Quick picks, because the exact start time is rarely known. "Now" is not offered, as it would understate the recovery
 * time.
 */
const ESTIMATES_S = [600, 1800, 3600];
const CLOCKS = { local: { parse: parseLocalTime, format: toLocalText }, utc: { parse: parseUtc, format: toUtcText } };
type ClockName = keyof typeof CLOCKS;

interface IncidentStartFieldProps {
  /** An exercise can measure from the start of the run instead. */
  optional?: boolean;
  autoFocus?: boolean;
  /** Fits on one line, and explains the format only after invalid input. */
  isCompact?: boolean;
  value: IncidentStartInput;
  onChange(value: IncidentStartInput): void;
  /** Called after a quick pick is selected. */
  onEstimate?(): void;
}

/** Inputs for the incident start in local time and UTC. The two fields are kept in sync. */
export function IncidentStartField({
  optional = false,
  autoFocus = false,
  isCompact = false,
  value,
  onChange,
  onEstimate,
}: IncidentStartFieldProps) {
  const now = useNow();
  const zone = timeZoneName(now);
  const [typed, setTyped] = useState<{ clock: ClockName; text: string; isFuture: boolean } | null>(null);
  const at = parseMillis(value);
  const field = (clock: ClockName) => ({
    value: typed?.clock === clock ? typed.text : at === null ? '' : CLOCKS[clock].format(at),
    placeholder: OUTAGE.placeholder(optional),
    required: !optional,
    onChange: (text: string): void => {
      const read = CLOCKS[clock].parse(text, now);
      const isFuture = read !== null && read > now + 60_000;
      setTyped({ clock, text, isFuture });
      onChange(text.trim() === '' ? '' : read === null || isFuture ? null : new Date(read).toISOString());
    },
  });
  const estimate = (seconds: number): void => {
    setTyped(null);
    onChange(new Date(now - seconds * 1000).toISOString());
    onEstimate?.();
  };
  return (
    <div className={isCompact ? 'outage-time compact' : 'outage-time'}>
      <div className="times">
        {zone !== null && <TextField label={OUTAGE.label(zone)} autoFocus={autoFocus} {...field('local')} />}
        <TextField label={OUTAGE.label(null)} autoFocus={autoFocus && zone === null} {...field('utc')} />
      </div>
      <div className="times">
        {ESTIMATES_S.map((seconds) => (
          <Button key={seconds} onPress={() => estimate(seconds)}>
            {OUTAGE.ago(seconds)}{' '}
            {!isCompact && <span className="s12 t2 tn">{OUTAGE.time(now - seconds * 1000, now)}</span>}
          </Button>
        ))}
      </div>
      <p className={value === null ? 's13 tx c-amber' : isCompact ? 'sr' : 's13 t2'}>
        {at !== null
          ? OUTAGE.understood((now - at) / 1000)
          : typed?.isFuture === true
            ? OUTAGE.future
            : optional && value === ''
              ? OUTAGE.optional
              : OUTAGE.format}
      </p>
    </div>
  );
}

/**
 * Parses `03:12` (its most recent occurrence) or `2026-09-15 03:12`. Returns null for other input and for times in a
 * DST gap.
 */
export function parseLocalTime(text: string, now: number): number | null {
  const [, day, hour, minute = ''] = /^(?:(\d{4}-\d\d-\d\d)\s+)?(\d\d?):(\d\d)$/u.exec(text.trim()) ?? [];
  if (hour === undefined) return null;
  const time = `${hour.padStart(2, '0')}:${minute}`;
  const latest = new Date(now);
  if (time > toLocalText(now).slice(11)) latest.setDate(latest.getDate() - 1);
  const date = day ?? toLocalText(latest.getTime()).slice(0, 10);
  const at = Date.parse(`${date}T${time}`);
  return Number.isNaN(at) || toLocalText(at) !== `${date} ${time}` ? null : at;
}

/** Formats a time as `2026-09-15 01:12`. */
function toUtcText(at: number): string {
  return new Date(at).toISOString().slice(0, 16).replace('T', ' ');
}

function toLocalText(at: number): string {
  return toUtcText(at - new Date(at).getTimezoneOffset() * 60_000);
}

/** Parses a user-entered time to epoch milliseconds. Returns null if it is invalid or ambiguous. */
export function parseUtc(text: string, now: number): number | null {
  const read = parseTypedTime(text, now);
  return 'at' in read ? read.at : null;
}
