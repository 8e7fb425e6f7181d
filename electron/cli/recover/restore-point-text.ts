/** Describes the restore point timeline and a selection from it. */
import {
  POINT_STATUS_LABELS,
  PointStatus,
  type RestorePoint,
  type RestoreSelection,
  type RestoreTimeline,
  findCompletePoint,
} from '../../contract/restore-timeline.ts';
import { describeSuspicion } from '../../contract/suspicion.ts';
import { formatDataLoss, formatUtcDateTime, systemName } from '../../contract/wording.ts';
import { nameSubjects } from '../../contract/findings.ts';

const MAX_NAMES = 4;

export function describeSigns({ signs }: RestoreTimeline): string[] {
  if (signs.length === 0) return [];
  return [
    ...signs.map((sign) => `${describeSuspicion(sign)} ${sign.text}`),
    'This is based on a comparison with earlier backups. A clean result does not rule out malware.',
  ];
}

type Row = RestorePoint['systems'][number];

const ROW_LABELS = { ...POINT_STATUS_LABELS, incomplete: POINT_STATUS_LABELS.failed, verified: 'With warnings' };

function nameRow({ system, status, findings }: Row): string {
  if (findings === undefined) return systemName(system);
  return `${systemName(system)} (${status === 'incomplete' ? 'incomplete: ' : ''}${nameSubjects(findings)})`;
}

/** Names only the systems that are in doubt, so that a row stays short with many systems. */
export function describePoint({ at, status, systems }: RestorePoint, lastClean: string | null): string {
  const doubted = PointStatus.options.flatMap((one) =>
    systems
      .filter((row) => row.status === one && (one !== 'verified' || row.findings !== undefined))
      .map((row) => ({ label: ROW_LABELS[one], name: nameRow(row) })),
  );
  const doubts = [...Map.groupBy(doubted, ({ label }) => label)].map(([label, rows]) => {
    const names = rows.slice(0, MAX_NAMES).map(({ name }) => name);
    const more = rows.length > MAX_NAMES ? ` and ${rows.length - MAX_NAMES} more` : '';
    return `${label}: ${names.join(', ')}${more}`;
  });
  const needsNames = systems.length > 1 || systems[0]?.findings !== undefined;
  const result = needsNames && doubts.length > 0 ? doubts.join('. ') : POINT_STATUS_LABELS[status];
  return `${formatUtcDateTime(at)}  ${result}${at === lastClean ? ' (last clean)' : ''}`;
}

export function offerCompletePoint(timeline: RestoreTimeline, at: string): string[] {
  const complete = findCompletePoint(timeline, at);
  if (complete === null) return [];
  return [
    `The latest restore point with no known gap is ${formatUtcDateTime(complete)}. To use it, start with --restore-point ${complete}`,
  ];
}

export function describeSelection({ at, lost_s, meets_rpo, systems, warnings }: RestoreSelection): string[] {
  const rpo = meets_rpo === null ? '' : meets_rpo ? ', within the RPO' : ', more than the RPO allows';
  const loss = lost_s === null ? 'The data loss is unknown.' : `Estimated data loss: ${formatDataLoss(lost_s)}${rpo}.`;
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
