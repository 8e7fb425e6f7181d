/** Asks for the point in time that all backups are recovered to. */
import { useState } from 'react';
import type { CopySlot } from '../../../../electron/contract/copies.ts';
import { parseRecoveryTime } from '../../../../electron/contract/point-in-time.ts';
import { formatUtcDateTime, iso } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { useNow } from '../../use-now.ts';
import { POINT_IN_TIME } from './texts.ts';

interface PointInTimeProps {
  slots: readonly CopySlot[];
  value: string;
  problem: string | null;
  onType(value: string): void;
  onSet(value: string): void;
}

export function PointInTime({ slots, value, problem, onType, onSet }: PointInTimeProps) {
  const now = useNow();
  const [isUsual] = useState(value !== '' || problem !== null || slots.some(({ covered }) => covered !== undefined));
  const [isAsked, setAsked] = useState(false);
  // A relative time would move every time the form is checked.
  const leave = (): void => {
    const read = /\b(?:ago|now)\b/iu.test(value) ? parseRecoveryTime(value, now) : null;
    onSet(read !== null && 'at' in read ? formatUtcDateTime(iso(read.at)) : value.trim());
  };
  if (!isUsual && !isAsked)
    return (
      <div className="row">
        <Button look="quiet" onPress={() => setAsked(true)}>
          {POINT_IN_TIME.open}
        </Button>
      </div>
    );
  return (
    <TextField
      {...POINT_IN_TIME.field}
      hint={POINT_IN_TIME.hint(slots)}
      autoFocus={isAsked}
      value={value}
      problem={problem}
      onChange={onType}
      onBlur={leave}
    />
  );
}
