import { useState } from 'react';
import {
  describeCheck,
  formatAmount,
  passesNow,
  labelAroundLimit,
  type ProposedCheck,
} from '../../../../electron/contract/proposed-check.ts';
import { KEEP, formatCount } from './texts.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import { parseTypedDuration } from '../../../../electron/contract/typed-duration.ts';
import type { RestoreTestView } from '../../../../electron/contract/restore-test-methods.ts';

function CheckRow({ check, onChange }: { check: CheckDraft; onChange(check: CheckDraft): void }) {
  const [before, after] = labelAroundLimit(check);
  const title = describeCheck(check);
  const isValid = parseLimit(check) !== null;
  const type = (typed: string): void =>
    onChange({ ...check, typed, ticked: true, limit: parseLimit({ ...check, typed }) ?? check.limit });
  return (
    <li className={check.ticked ? undefined : 't2'}>
      <input
        type="checkbox"
        aria-label={title}
        checked={check.ticked}
        onChange={({ target }) => onChange({ ...check, ticked: target.checked })}
      />
      <span>
        {before}{' '}
        <input
          className="input"
          aria-label={KEEP.limitOf(title)}
          aria-invalid={!isValid}
          value={check.typed}
          onChange={({ target }) => type(target.value)}
        />{' '}
        {KEEP.unit(check)} {after}
        {!isValid && <span className="block s12 tx c-red">{KEEP.invalidLimit(check)}</span>}
      </span>
      <span className={passesNow(check) ? 's12 t2' : 's12 tx c-red'}>
        {KEEP.found(formatAmount(check.found, check.unit), passesNow(check))}
      </span>
    </li>
  );
}

export function ProposedChecks({
  value,
  onChange,
}: {
  value: readonly CheckDraft[];
  onChange(checks: CheckDraft[]): void;
}) {
  return (
    <ul className="prove-list">
      {value.map((check) => (
        <CheckRow
          key={check.id}
          check={check}
          onChange={(changed) => onChange(value.map((one) => (one === check ? changed : one)))}
        />
      ))}
    </ul>
  );
}

/** A proposed check with its threshold as the user typed it. */
export type CheckDraft = ProposedCheck & { typed: string };

/** Edited checks by restore test ID. They outlive the screen, because the Add screen saves them. */
const editedChecks = new Map<string, CheckDraft[]>();

export function useChecks({ proof: { id }, proposed }: RestoreTestView) {
  const [checks, setChecks] = useState(() => editedChecks.get(id) ?? proposed.map(draftCheck));
  const edit = (changed: CheckDraft[]): void => {
    editedChecks.set(id, changed);
    setChecks(changed);
  };
  return [checks, edit] as const;
}

function draftCheck(check: ProposedCheck): CheckDraft {
  return { ...check, typed: check.unit === 'hour' ? formatAmount(check.limit, 'hour') : formatCount(check.limit) };
}

/** Returns the threshold, or null unless it is a positive integer or a positive whole number of hours. */
export function parseLimit({ typed, unit }: Pick<CheckDraft, 'typed' | 'unit'>): number | null {
  const text = typed.trim().replaceAll(/(?<=\d)[,. '](?=\d{3}\b)/gu, '');
  const limit = unit === 'hour' ? durationSeconds(parseTypedDuration(text) ?? '0s') / 3600 : Number(text);
  return Number.isSafeInteger(limit) && limit > 0 ? limit : null;
}
