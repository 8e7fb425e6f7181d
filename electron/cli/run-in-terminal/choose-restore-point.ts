/** Lists the restore points of a backup and prompts the user to select one. */
import {
  type RestorePointSlot,
  isLatestOfLocation,
  type OfferedRestorePoint,
  recommendRestorePoint,
  secondsLostWith,
  whyLossUnknown,
  describeBackupSize,
  describeRestorePointStatus,
  explainRestorePoint,
} from '../../contract/restore-points.ts';
import { formatDataLoss, formatUtcDateTime } from '../../contract/wording.ts';
import type { Questions } from './questions.ts';
import { joinLines } from '../../contract/escape-invisible.ts';

const SHOWN = 6;

/**
 * Enter selects the latest restore point that has not failed.
 * @param prove if set, the user can request a restore test first, in which case null is returned
 */
export async function chooseRestorePoint(
  questions: Questions,
  slot: RestorePointSlot,
  outage: number,
  prove?: (copy: OfferedRestorePoint) => Promise<void>,
): Promise<OfferedRestorePoint | null> {
  const best = recommendRestorePoint(slot, outage);
  if (best === undefined) return null;
  const only =
    slot.before === undefined ? '' : ` Only restore points before ${formatUtcDateTime(slot.before)} are listed.`;
  questions.say(`\nSelect a restore point for ${slot.title}.${only}`);
  for (const [index, copy] of slot.copies.entries()) {
    if (index >= SHOWN && copy !== best && !isLatestOfLocation(copy, slot)) continue;
    const note = copy.standing === 'proven' && copy.findings === undefined ? '' : explainRestorePoint(copy);
    const doubt = note === '' ? '' : `. ${note}`;
    const lost = secondsLostWith(copy, outage);
    const facts = [
      formatUtcDateTime(copy.made_at),
      describeBackupSize(copy),
      lost === null ? whyLossUnknown(copy, outage).short : `data loss ${formatDataLoss(lost)}`,
      ...(copy.location === undefined ? [] : [`at ${copy.location}`]),
    ];
    questions.say(
      `  ${String(index + 1).padStart(3)}  ${joinLines(`${copy.name}: ${facts.join(', ')}. ${describeRestorePointStatus(copy)}${doubt}`)}`,
    );
  }
  const suspect = slot.copies.find((copy) => copy.suspect !== undefined)?.suspect;
  if (suspect !== undefined) questions.say(joinLines(suspect));
  const proving = prove === undefined ? '' : '; p and a number to test one first';
  for (;;) {
    const said = (
      await questions.line(`Number or name (Enter for ${slot.copies.indexOf(best) + 1}${proving}): `)
    ).trim();
    const [, isRestoreTest, number] = /^(p)? *(\d+)$/iu.exec(said) ?? [];
    const copy =
      said === '' ? best : (slot.copies.find(({ name }) => name === said) ?? slot.copies[Number(number) - 1]);
    if (copy === undefined)
      questions.say(`  "${said}" does not match any of the ${slot.copies.length} restore points.`);
    else if (isRestoreTest === undefined || prove === undefined) return copy;
    else return prove(copy).then(() => null);
  }
}
