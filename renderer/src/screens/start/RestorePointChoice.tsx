/** Lists a backup's restore points with their creation time, expected data loss and verification status. */
import { type ReactNode, useId, useState } from 'react';
import {
  type RestorePointSlot,
  describeBackupSize,
  isLateBackup,
  isLatestOfLocation,
  type OfferedRestorePoint,
  recommendRestorePoint,
  warnOfNewerMatch,
  explainRestorePoint,
  findingsOfPoint,
  judgeRestorePoint,
  lacksData,
} from '../../../../electron/contract/restore-points.ts';
import { Button } from '../../components/Buttons.tsx';
import { Flag, Notice } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { COPIES, LOCATE } from './texts.ts';
import './start.css';

const FEW = 3;

function toneOf(copy: OfferedRestorePoint) {
  if (copy.standing === 'failed' || lacksData(copy)) return 'red';
  const isSound = judgeRestorePoint(copy) === 'verified' && findingsOfPoint(copy).length === 0;
  return isSound && copy.standing === 'proven' ? 'green' : 'amber';
}

interface RestorePointChoiceProps {
  slot: RestorePointSlot;
  value: string;
  /** Incident start in epoch milliseconds, or null if it is not set. */
  since: number | null;
  onChoose(value: string): void;
  /** Renders an action at the end of a restore point's row. */
  action?(copy: OfferedRestorePoint): ReactNode;
}

export function RestorePointChoice({ slot, value, since, onChoose, action }: RestorePointChoiceProps) {
  const name = useId();
  const now = useNow();
  const [showsAll, setShowsAll] = useState(false);
  const best = recommendRestorePoint(slot, since ?? Infinity);
  const selected = slot.copies.find((copy) => copy.value === value) ?? null;
  const newerMatch = warnOfNewerMatch(slot, selected);
  const shown = slot.copies.filter(
    (copy, index) => showsAll || index < FEW || copy === best || isLatestOfLocation(copy, slot) || copy.value === value,
  );
  return (
    <fieldset className="copies">
      <legend className="label">{COPIES.legend(slot, now)}</legend>
      {slot.problem !== null && <Notice tone="amber">{slot.problem}</Notice>}
      {newerMatch !== null && <Notice tone="amber">{newerMatch}</Notice>}
      {shown.map((copy) => (
        <div key={copy.value} className="row">
          <label className={`radio grow${copy.value === value ? ' on' : ''}`} title={copy.source}>
            <input type="radio" name={name} checked={copy.value === value} onChange={() => onChoose(copy.value)} />
            <b className="med tn">{COPIES.made(copy, now)}</b>
            <span className="tn t2">{describeBackupSize(copy)}</span>
            <span className="tn">{COPIES.lost(copy, since ?? now)}</span>
            <span>
              <Flag tone={toneOf(copy)}>{COPIES.standing(copy)}</Flag>{' '}
              <span className="s13 t2">{explainRestorePoint(copy)}</span>
              {copy.location !== undefined && <span className="s13 t2 anywhere"> {LOCATE.copyAt(copy.location)}</span>}
            </span>
          </label>
          {action?.(copy)}
        </div>
      ))}
      {shown.length < slot.copies.length && (
        <Button look="quiet" onPress={() => setShowsAll(true)}>
          {COPIES.older(slot.copies.length - shown.length)}
        </Button>
      )}
      {selected?.suspect !== undefined && <Notice tone="red">{selected.suspect}</Notice>}
      {shown.some((copy) => copy.value === value && isLateBackup(copy, since ?? now)) && (
        <Notice tone="amber">{COPIES.late(selected?.is_from_future)}</Notice>
      )}
    </fieldset>
  );
}
