/** Pure functions that compute the setup progress of a key whose share sheets Blackstart printed. */
import type { KeyAlarm, KeyVersionView } from '../../../contract/key-register.ts';
import { isEscrowFinished, type SheetProgress } from '../../../contract/share-sheets.ts';
import type { ShareGeneration } from './register-state.ts';

/** Returns undefined if the shares were not created by Blackstart. */
export function sheetProgress({
  enrolled,
  enrolledAt,
  shares,
  provenAt,
  copiedAt,
}: ShareGeneration): SheetProgress | undefined {
  if (enrolled.sheets === undefined) return undefined;
  const unread = [...shares.values()].filter(({ wasRead }) => wasRead !== true).map(({ x }) => x);
  return {
    layout: enrolled.sheets,
    printed_at: enrolledAt,
    unread,
    is_proven: provenAt !== undefined,
    ...(copiedAt !== undefined && { is_from_kit: true }),
  };
}

/** While setup is incomplete, a single alarm with the next step replaces the alarms that it causes. */
export function withUnfinished(view: KeyVersionView, alarms: KeyAlarm[]): KeyAlarm[] {
  const unfinished = unfinishedAlarm(view);
  if (unfinished === null) return alarms;
  const isUnread = view.sheets?.unread.length !== 0;
  const follows = ({ kind }: KeyAlarm): boolean =>
    kind === 'never-proven' || (isUnread && (kind === 'too-few' || kind === 'exactly-enough'));
  // The old sheets must be kept until the new ones are verified.
  const asksToDestroy = ({ kind }: KeyAlarm): boolean => kind === 'not-destroyed' || kind === 'mixed-generations';
  return [unfinished, ...alarms.filter((alarm) => !follows(alarm) && !asksToDestroy(alarm))];
}

function unfinishedAlarm({ sheets, shares, version, state, quorum, total }: KeyVersionView): KeyAlarm | null {
  if (sheets === undefined || isEscrowFinished(sheets)) return null;
  const unread = shares
    .filter(({ x }) => sheets.unread.includes(x))
    .map(({ x, custody }) => `${x}${custody === null ? '' : ` (${custody.custodian})`}`);
  const which = total === 1 ? 'the sheet' : `${unread.length === 1 ? 'sheet' : 'sheets'} ${unread.join(', ')}`;
  const next = [
    ...(unread.length === 0 ? [] : [`read back ${which}`]),
    ...(sheets.is_proven ? [] : [`test decryption with the ${total === 1 ? 'sheet' : 'sheets'}`]),
  ];
  const ofVersion = state === 'current' ? '' : ` of the replaced version ${version}`;
  const lead =
    sheets.is_from_kit === true
      ? `The key came from a recovery kit. To verify all its sheets on this laptop`
      : `Share setup${ofVersion} is not finished${sheets.is_proven ? '' : ', and the key is not verified'}. Next`;
  return {
    kind: 'unfinished',
    severity: quorum.state === 'bad' ? 'bad' : 'warning',
    version,
    set: null,
    words: `${lead}, ${next.join(', then ')}`,
  };
}
