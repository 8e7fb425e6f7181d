import { useState } from 'react';
import { formatWallTime, zoneUnlessUtc } from '../../../../electron/contract/laptop-time.ts';
import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { readTimeField } from '../../components/time-field.ts';
import { useNow } from '../../use-now.ts';
import { parseMillis } from '../../wording.ts';
import { OUTAGE } from './texts.ts';
import './start.css';

/** A timestamp, '' if the field is empty, or null if the input is invalid or in the future. */
export type IncidentStartInput = string | null;

/**
 * Quick picks, because the exact start time is rarely known. "Now" is not offered, as it would understate the recovery
 * time.
 */
const ESTIMATES_S = [600, 1800, 3600];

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
  const local = zoneUnlessUtc(now);
  const [typed, setTyped] = useState<{ zone: string; text: string; problem: string | null } | null>(null);
  const at = parseMillis(value);
  const field = (zone: string) => ({
    value: typed?.zone === zone ? typed.text : at === null ? '' : formatWallTime(at, zone),
    placeholder: OUTAGE.placeholder(optional),
    required: !optional,
    onChange: (text: string): void => {
      const read = readTimeField(text, now, zone);
      setTyped({ zone, text, problem: read.notes.problem });
      onChange(text.trim() === '' ? '' : read.at);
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
        {local !== null && <TextField label={OUTAGE.label(local)} autoFocus={autoFocus} {...field(local)} />}
        <TextField label={OUTAGE.label(null)} autoFocus={autoFocus && local === null} {...field('UTC')} />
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
          : (typed?.problem ?? (optional ? OUTAGE.optional : OUTAGE.format))}
      </p>
    </div>
  );
}
