/** Reads a backup in full through all layers, evaluates it, and prepares the input files for the standard commands. */
import { EngineError } from '../../../contract/errors.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { ADDRESSING } from '../../../contract/databases.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { FILES } from '../../backups/contents/content.ts';
import { backupTitle } from '../../detection/restore-points/detect-content.ts';
import { BY_FILE_TIME } from '../../backups/names/made-at.ts';
import { backupFailed, describeFault, type FoundFault, isUnusable } from '../../backups/core/fault.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { faultUnmet, findRowFault, WantedPaths } from '../judge/judge-demands.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import { sealedFolderOf } from '../../backups/sources/kit/copy-index.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { severalDatabases } from '../staging/choose-parts.ts';
import { describeCaveat, describeFinding, describeLoss, explainNothingStaged } from '../staging/conclude-restore.ts';
import { stageOnTargetFirst } from './stage-on-target.ts';
import { isPhysical, stagePhysically } from './stage-physically.ts';
import { stageVeleroClaim } from './stage-velero-claim.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import { partOf } from '../plan/opened-path.ts';
import { printOpening } from '../plan/plan.ts';
import { judgeStaging, type LevelFinding, stageBackup } from '../staging/stage-backup.ts';
import {
  levelOfCopy,
  programOfTarget,
  type BackupRestoreRequest,
  type DumpDelivery,
  type Staged,
  takes,
} from '../staging/staged.ts';
import { prepareDatabase } from '../staging/prepare-database.ts';
import { destinationOfStep, finishFiles } from './send-files.ts';
import type { PreparedInput } from '../staging/prepared-input.ts';
import { unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { describeRecovery } from '../../databases/postgres/replay/recovery-target.ts';
import { describeSuccessor } from '../judge/judge-restored-parts.ts';
import { formatUtcDateTime, iso } from '../../../contract/wording.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { describeImageUse } from '../../backups/servers/production-image.ts';
import { withoutLoad } from '../staging/stage-dump.ts';
import type { StepRestore } from './step-restore.ts';
import { NO_TARGET } from './discarding-target.ts';
import { listWarnings } from '../judge/list-warnings.ts';
import { caveatsOf } from '../../../contract/backup-facts.ts';

interface Choice {
  order: StageRequest;
  restore: StepRestore;
  backup: RecognisedBackup;
  copy: DatedRestorePoint;
  time: string | undefined;
  /** Lets a WAL archive end before that time. */
  isCutoff?: boolean | undefined;
}

function targetOf({ into, all_databases: isAll, known_as: at }: StageRequest): BackupRestoreRequest['target'] {
  if (into === 'folder') return { kind: 'folder', at };
  const content = databaseContentOf(into);
  const { dialect } = content;
  // Only SQL can export one database of several, so any other dump is staged whole.
  if (isAll === true || dialect === undefined) return { kind: 'all-databases', content };
  if (ADDRESSING[into].by === 'path') return { kind: 'file', at, dialect };
  const address = { user: null, host: null, port: null, database: at, settings: {} };
  return { kind: 'server', at, dialect, address };
}

/** @throws EngineError if the requested data is missing from the backup or is ambiguous */
export async function stageRestorePoint(choice: Choice, context: BackupContext): Promise<PreparedInput | CheckVerdict> {
  const { order, restore, backup, copy } = choice;
  const spec = await buildSpec(choice, copy, context);
  if ('outcome' in spec) return spec;
  const { databaseHost: host, receiver } = restore;
  if (host === undefined || !isPhysical(spec)) return stageThroughLaptop(choice, spec, context);
  const step = { order, backup, copy, spec, host, receiver };
  const physical = await withStoredCredentials(spec, context, (withKeys) => stagePhysically(step, withKeys));
  if (typeof physical !== 'string') return physical;
  context.progress(`replaying the backup on this laptop for a dump, because ${physical}`);
  const input = await stageThroughLaptop(choice, spec, context);
  const note = `The database was loaded as a dump, without the backup's system identifier, because ${physical}.`;
  return 'outcome' in input ? input : { ...input, notes: [note, ...input.notes] };
}

async function stageThroughLaptop(
  choice: Choice,
  spec: BackupSpec,
  context: BackupContext,
): Promise<PreparedInput | CheckVerdict> {
  const { order, restore, backup, copy } = choice;
  const { only = '.', database, holds } = order.backup;
  if (isVeleroPath(only)) return stageVeleroClaim(spec, copy, { only, onOpened: restore.onOpened }, context);
  const target = targetOf(order);
  const mismatch = findMismatch(spec, target);
  if (mismatch !== null) return mismatch;
  const wanted = new WantedPaths(holds);
  const step = { newest: order.newest, wanted };
  const source = `${copy.name}\n${copy.made_at}`;
  const delivery = deliveryOf(choice, context.scratchDir);
  const asked: BackupRestoreRequest = {
    target,
    only: only === '.' ? null : only,
    database,
    takesOwners: () => true,
    delivery: restore.receiver === NO_TARGET ? withoutLoad(delivery) : delivery,
    step,
    destination: destinationOfStep(order, restore, source),
    onOpened: restore.onOpened,
    corruptFiles: restore.corruptFiles,
  };
  const level = levelOfCopy(backup, copy, spec.engine);
  const scratchDir = createTemporaryFolder(context.scratchDir);
  try {
    const staging = await withStoredCredentials(spec, { ...context, scratchDir }, (withKeys) =>
      stageOnTargetFirst({ order, restore, asked }, (request) => stageBackup(spec, level, request, withKeys), withKeys),
    );
    context.signal.throwIfAborted();
    const findings = judgeStaging(staging);
    const staged = chooseStaged(staging.staged, findings, asked);
    if ('outcome' in staged) return staged;
    const missing = findMissing(staged, order, staging.archivesLeft > 0 ? null : wanted);
    if (missing !== null) return backupFailed(missing.fault, describeFault(copy.name, missing.detail), {});
    const { into, owner } = order;
    const input =
      staged.kind === 'database' && into !== 'folder'
        ? await prepareDatabase(
            staged,
            {
              content: databaseContentOf(into),
              owner,
              database: order.all_databases === true ? '' : order.target,
              rows: order.backup.rows,
              updateLogins: restore.updateLogins,
            },
            context,
          )
        : await finishFiles(staged, order, restore.receiver, context);
    // The summary of a loss has the warnings of its level.
    const sound = staging.nodes.filter((_, index) => findings[index]?.outcome !== 'fail');
    const caveats = sound.flatMap(({ node }) => caveatsOf(listWarnings(node)));
    const described = describeInput(input, choice, { staged, findings, at: spec.at }, context.clock.now());
    return { ...described, caveats, loss: describeLoss(findings) };
  } finally {
    await removeRestoredFolder(scratchDir);
  }
}

function deliveryOf({ order, restore, time }: Choice, folder: string): DumpDelivery {
  const isWholeServer = order.all_databases === true || order.target === '';
  const hasStaging = order.into === 'folder' || databaseContentOf(order.into).dialect !== undefined;
  const isDisposable = order.was_occupied === 'false' && !isWholeServer;
  const undo = isWholeServer || !hasStaging ? 'impossible' : 'swap';
  return {
    receiver: restore.receiver,
    beforeLoading: restore.beforeLoading,
    updateLogins: restore.updateLogins,
    folder,
    database: order.target,
    owner: order.owner,
    undo: isDisposable ? 'discard' : undo,
    accepts(tables, madeMs) {
      const isTooRecent = time !== undefined && madeMs !== null && madeMs >= Date.parse(time);
      return !isTooRecent && findRowFault(order.backup, tables ?? []) === null;
    },
  };
}

function findMismatch({ engine }: BackupSpec, target: BackupRestoreRequest['target']): CheckVerdict | null {
  const { content } = FORMATS[engine];
  if (content === FILES || target.kind === 'folder' || takes({ target }, content)) return null;
  const place = programOfTarget(target);
  return unknown('refused', `This backup (${backupTitle(engine)}) cannot be restored to ${place}. Fix the step.`);
}

/** Unlike the command, the step overwrites existing data, so it restores nothing if the required content is corrupt. */
function chooseStaged(
  staged: readonly Staged[],
  findings: readonly LevelFinding[],
  order: BackupRestoreRequest,
): Staged | CheckVerdict {
  const [first, ...more] = staged;
  const unverified = first === undefined ? findings.filter(({ outcome }) => outcome === 'unknown') : [];
  const worst = [...findings.filter(isUnusable), ...unverified];
  if (worst[0] !== undefined) return { ...worst[0], summary: worst.map(describeFinding).join(' ') };
  if (first === undefined) return unknown('refused', explainNothingStaged(findings, order).summary);
  if (more.length > 0) throw severalDatabases(staged.map(({ way }) => partOf(way)));
  if (first.kind === 'database' && (first.table !== null || order.target.kind === 'folder'))
    throw new EngineError(
      'usage',
      `${order.only ?? ''} is a table, but the step can only restore whole databases and files.`,
    );
  return first;
}

/** @param wanted null if the paths may be in an unopened archive */
function findMissing(staged: Staged, order: StageRequest, wanted: WantedPaths | null): FoundFault | null {
  const missing = wanted?.describeMissing() ?? null;
  if (missing !== null) return faultUnmet(missing);
  return staged.kind === 'database' ? findRowFault(order.backup, staged.tables) : null;
}

interface Reading {
  staged: Staged;
  findings: readonly LevelFinding[];
  at: string;
}

function describeInput(
  input: PreparedInput,
  { order, backup, copy }: Choice,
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
