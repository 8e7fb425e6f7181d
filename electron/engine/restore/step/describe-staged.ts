/** Describes the data that a step has staged: its facts for the later actions, and its notes for the operator. */
import type { RecognisedBackup } from '../../../contract/restore-test.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { BY_FILE_TIME } from '../../backups/names/made-at.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { sealedFolderOf } from '../../backups/sources/kit/copy-index.ts';
import { describeCaveat } from '../staging/conclude-restore.ts';
import { partOf } from '../plan/opened-path.ts';
import { printOpening } from '../plan/plan.ts';
import { type LevelFinding } from '../staging/stage-backup.ts';
import { type Staged } from '../staging/staged.ts';
import type { PreparedInput } from '../staging/prepared-input.ts';
import { describeRecovery } from '../../databases/postgres/replay/recovery-target.ts';
import { describeSuccessor } from '../judge/judge-restored-parts.ts';
import { formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { describeImageUse } from '../../backups/servers/production-image.ts';

import type { SelectedPoint } from './routes/route.ts';

interface Reading {
  staged: Staged;
  findings: readonly LevelFinding[];
  at: string;
}

export function describeInput(
  input: PreparedInput,
  { order, backup, copy }: SelectedPoint,
  reading: Reading,
  now: number,
): PreparedInput {
  const { staged, findings, at } = reading;
  const evidence = staged.way[0]?.evidence ?? {};
  const madeAt = (evidence.dated_by === BY_FILE_TIME ? null : evidence.made_at) ?? copy.made_at;
  const dataAt = iso(Math.min(Date.parse(madeAt), ...staged.way.flatMap(({ madeMs }) => madeMs ?? [])));
  const { evidence: inner = {} } = staged.way.at(-1) ?? {};
  const newest = latestOf(staged, order, now, inner.recovered_to !== undefined);
  const hasPassphrase = order.backup.cipher !== undefined;
  const way = printOpening({ at, source: backup.source, hasPassphrase, way: staged.way }, 'restored');
  const { noteOnFolder = [] } = FORMATS[staged.way.at(-1)?.engine ?? 'folder'];
  return {
    facts: {
      ...input.facts,
      copy: copy.name,
      source: at,
      made_at: madeAt,
      bytes: String(evidence.size ?? copy.size),
      sha256: evidence.sha256 ?? '',
      newest_at: newest.at ?? inner.recovered_to ?? dataAt,
      newest_of: newest.at === null ? (inner.recovered_to === undefined ? 'copy' : 'wal') : 'row',
    },
    notes: [
      ...(copy === backup.copies[0] ? notesOnLatest(backup) : []),
      ...findings.filter(({ outcome }) => outcome !== 'pass').map(describeCaveat),
      ...notesOnRead(staged),
      ...describePart(staged, dataAt),
      ...input.notes,
      ...(staged.kind === 'plain' ? [noteOnFolder].flat() : []),
      ...describeRecovery(inner),
      ...newest.notes,
      describeStandardTools(at, way),
    ],
  };
}

/** The repository around a dump says whether the target has restored it. */
function notesOnRead(staged: Staged): string[] {
  const { evidence: inner = {} } = staged.way.at(-1) ?? {};
  const outer = staged.kind === 'database' && staged.way.length > 1 ? staged.way[0]?.evidence.note : undefined;
  const isCopied = staged.kind === 'files' || (staged.kind === 'database' && staged.owned === undefined);
  const own = isCopied ? inner.note : inner.server_image && describeImageUse(inner.server_image);
  return [outer, own].filter((note) => note !== undefined);
}

function describeStandardTools(at: string, commands: readonly string[]): string {
  if (sealedFolderOf(at) !== null)
    return 'To open this backup with standard tools, see README.txt in the recovery kit.';
  return ['To open this backup with standard tools:', ...commands].join('\n  ');
}

const notesOnLatest = ({ warnings = [], host_note: note }: RecognisedBackup): string[] => warnings.concat(note ?? []);

const isOfDatedPart = ({ way }: Staged): boolean => way.some(({ madeMs }) => madeMs !== undefined);

function describePart(staged: Staged, madeAt: string): string[] {
  if (!isOfDatedPart(staged)) return [];
  return [
    `The data is restored from ${toDisplayName(partOf(staged.way))}, created ${formatUtcDateTime(madeAt)}.`,
    ...staged.way.flatMap(({ successor }) => (successor === undefined ? [] : describeSuccessor(successor))),
  ];
}

function latestOf(
  staged: Staged,
  { newest: query }: StageRequest,
  now: number,
  hasWal: boolean,
): { at: string | null; notes: string[] } {
  const created = isOfDatedPart(staged) ? `the time of ${toDisplayName(partOf(staged.way))}` : 'the backup time';
  const byCopy = `Data loss is measured from ${hasWal ? 'the time that recovery reached' : created}`;
  if (staged.kind !== 'database' || query.trim() === '') return { at: null, notes: [`${byCopy}.`] };
  const { newest = { problem: 'this laptop could not restore the dump to query it' } } = staged;
  if ('problem' in newest || Date.parse(newest.at) > now) {
    const why = 'problem' in newest ? newest.problem : 'the result is in the future';
    return { at: null, notes: [`${byCopy}, not with the query in the field newest: ${why}.`] };
  }
  return {
    at: newest.at,
    notes: newest.hasZone ? [] : ['The timestamp of the latest row has no time zone and is interpreted as UTC.'],
  };
}
