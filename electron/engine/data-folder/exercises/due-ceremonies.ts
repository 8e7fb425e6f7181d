/** Turns the due verifications of the recovery keys into calendar entries. No side effects. */
import { judgeVerification } from '../../../contract/judge-verification.ts';
import type { ScheduledCeremony } from '../../../contract/exercises.ts';
import type { RecoveryKeyView, KeysView } from '../../../contract/key-register.ts';

export type KeySchedule = Pick<KeysView, 'keys' | 'history'>;

/** Lists one ceremony for each key version and day, most overdue first. */
export function listDueCeremonies({ keys, history }: KeySchedule): ScheduledCeremony[] {
  return keys.flatMap((key) => ceremoniesOf(key, history)).sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}

function ceremoniesOf(
  { key, title, versions, due }: RecoveryKeyView,
  history: KeySchedule['history'],
): ScheduledCeremony[] {
  const passed = history.filter(
    (row) => row.key === key && judgeVerification(row) === 'passed' && (row.level === 'L3' || row.level === 'L4'),
  );
  const days = Map.groupBy(due, ({ version, at }) => `${version} ${at.slice(0, 10)}`);
  return [...days.values()].flatMap((items): ScheduledCeremony[] => {
    const [first] = items;
    if (first === undefined) return [];
    const { version, at, overdue } = first;
    return [
      {
        kind: 'ceremony',
        key,
        version,
        title: `Key ceremony: ${title}${versions.length > 1 ? ` v${version}` : ''}`,
        at,
        last: passed.find((row) => row.version === version)?.at ?? null,
        // The Keys screen reports a verification as overdue from its first minute, and the calendar must agree.
        overdue_days: overdue ? Math.max(1, -first.days) : 0,
        tasks: items.map(({ what }) => what),
      },
    ];
  });
}
