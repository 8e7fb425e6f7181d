/** Derives the headline of the kit page, and the state of the drive. */
import { isBackupAvailable } from '../../../../electron/contract/kit.ts';
import type { KitView } from '../../../../electron/contract/kit-view.ts';
import { joinWithAnd, systemName } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';
import { DRIVE, HEADLINE, STATES } from './texts.ts';

export function describeKit(
  { status, systems, obstacle, key }: KitView,
  now: number,
): { title: string; detail: string } {
  const { packed, imported } = status;
  if (packed === null && imported !== null) return { title: HEADLINE.imported, detail: imported.summary };
  if (packed === null)
    return { title: HEADLINE.noKit, detail: systems.length === 0 ? HEADLINE.noSystems : HEADLINE.why };
  if (obstacle !== null) return HEADLINE.unusable[obstacle];
  if (systems.some((one) => one.obstacle === 'unrecorded')) return HEADLINE.unusable.unrecorded;
  if (systems.length === 0) return { title: HEADLINE.empty, detail: HEADLINE.noSystems };
  const reasons = (['absent', 'incomplete', 'backups', 'dependency'] as const).flatMap((kind) => {
    const names = systems.filter((one) => one.obstacle === kind).map(({ system }) => systemName(system));
    return names.length === 0 ? [] : HEADLINE.reasons[kind](joinWithAnd(names));
  });
  const [oldest] = systems
    .flatMap(({ backups }) => backups ?? [])
    .filter((backup) => !isBackupAvailable({ ...backup, copy: null }))
    .flatMap(({ copy }) => copy?.made_at ?? [])
    .sort();
  const sentences = [
    HEADLINE.needs(key !== null),
    ...reasons,
    ...(oldest === undefined ? [] : [HEADLINE.dataLoss(oldest, now)]),
    ...(packed.changes.length === 0 ? [] : [HEADLINE.outdated]),
  ];
  const recoverable = systems.filter((one) => one.obstacle === null).length;
  if (packed.is_on_laptop)
    return {
      title: HEADLINE.onLaptop,
      detail: [HEADLINE.onceCopied(recoverable, systems.length), ...sentences].join(' '),
    };
  return { title: HEADLINE.recovers(recoverable, systems.length), detail: sentences.join(' ') };
}

export function judgeDrive({ status: { packed, imported }, systems, obstacle }: KitView): StatusLabel {
  if (packed === null && imported?.changes !== undefined) return STATES.outdated;
  if (packed === null) return imported === null ? DRIVE.none : DRIVE.fromElsewhere;
  if (obstacle === 'corrupt') return DRIVE.corrupt;
  if (packed.changes.length > 0 || systems.some((one) => one.obstacle === 'unrecorded')) return STATES.outdated;
  if (packed.missing.length > 0 || packed.lacks_key_shares) return STATES.incomplete;
  const lacking = systems.flatMap(({ backups }) => backups ?? []).filter((backup) => !isBackupAvailable(backup));
  if (lacking.length > 0) return { ...STATES.incomplete, word: DRIVE.lacks(lacking.length) };
  return packed.is_on_laptop ? STATES.absent : STATES.current;
}
