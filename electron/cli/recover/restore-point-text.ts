/** Describes the restore point timeline and a selection from it. */
import { roundedDuration } from '../../contract/outage-words.ts';
import {
  POINT_STATUS_LABELS,
  PointStatus,
  type RestorePoint,
  type RestoreSelection,
  type RestoreTimeline,
} from '../../contract/restore-timeline.ts';
import { describeSuspicion } from '../../contract/suspicion.ts';
import { formatUtcDateTime, systemName } from '../../contract/wording.ts';

const MAX_NAMES = 4;

export function describeSigns({ signs }: RestoreTimeline): string[] {
  if (signs.length === 0) return [];
  return [
    ...signs.map((sign) => `${describeSuspicion(sign)} ${sign.text}`),
    'This is based on a comparison with earlier backups. A clean result does not rule out malware.',
  ];
}

/** Names only the systems that are not verified, so that a row stays short with many systems. */
export function describePoint({ at, status, systems }: RestorePoint, lastClean: string | null): string {
  const doubts = PointStatus.options.flatMap((one) => {
    const names = systems.filter((row) => row.status === one).map(({ system }) => systemName(system));
    const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
    return one === 'verified' || names.length === 0
      ? []
      : [`${POINT_STATUS_LABELS[one]}: ${names.slice(0, MAX_NAMES).join(', ')}${more}`];
  });
  const result = systems.length > 1 && doubts.length > 0 ? doubts.join('. ') : POINT_STATUS_LABELS[status];
  return `${formatUtcDateTime(at)}  ${result}${at === lastClean ? ' (last clean)' : ''}`;
}

export function describeSelection({ at, lost_s, meets_rpo, systems, warnings }: RestoreSelection): string[] {
  const rpo = meets_rpo === null ? '' : meets_rpo ? ', within the RPO' : ', more than the RPO allows';
  const loss = lost_s === null ? 'The data loss is unknown.' : `Estimated data loss: ${roundedDuration(lost_s)}${rpo}.`;
  const elsewhere = systems.flatMap(({ system, backups }) =>
    backups.flatMap(({ title, point: { location } }) =>
      location === undefined ? [] : `Backup “${title}” of ${systemName(system)} is restored from ${location}.`,
    ),
  );
  return [
    `Restore point: ${formatUtcDateTime(at)}. ${loss}`,
    ...elsewhere,
    ...warnings.map(({ text }) => `Warning: ${text}`),
  ];
}
