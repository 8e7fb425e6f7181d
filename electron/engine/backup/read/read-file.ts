/** One backup that is a file or a folder is proven level by level, from where it lies upwards. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { Evidence, ProbeResult } from '../../../contract/readiness.ts';
import type { BackupContext } from '../core/context.ts';
import { ageSeconds } from '../core/age.ts';
import { createPrivateTemporaryFolder, createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { unpackCompanions } from '../copies/companion-files.ts';
import { judgeFileSums } from './file-sums.ts';
import type { FetchedBackup, TakenCopy } from './taken-copy.ts';
import { judgeFolderSums } from './folder-sums.ts';
import { applyMaxAge, judgeRestored, recordRestoreRate, type ProofInProgress } from '../core/judge-restored.ts';
import { type BackupTime, dateBackup } from '../names/made-at.ts';
import { levelFailed, levelProven, ProofLadder, levelUnprovable, type LevelResult } from '../core/ladder.ts';
import { detectOtherContent } from '../copies/detect-other-content.ts';
import { decryptSealedBackup, proofBySeal } from '../layers/open-seal.ts';
import { intactByCompression, readOrDescribeFault, withUnpackedFile } from '../layers/read-compressed.ts';
import type { BackupReader, BackupInspection } from '../formats/format.ts';
import { judgeStreamed, shouldStream, withStreamedFiles } from '../streamed/read-streamed.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { faultEmpty, faultUnproven, prefixFault } from '../core/fault.ts';
import { recordDatabaseRoom } from './record-database-room.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { type RestoredBackup, RestoreFailed } from '../core/restored.ts';
import type { BackupSpec } from '../core/spec.ts';

export interface FoundBackup extends TakenCopy {
  name: string;
  size: number;
  mtimeMs: number;
  /** By its name or its file; reading it may tell better. */
  madeAt: BackupTime;
  /** When the other copies were made. */
  others: number[];
}

export interface FileProofResult {
  finding: ProbeResult;
  /** As exactly as it became known on the way. */
  madeAt: BackupTime;
  /** Whether its own words say that `next` is newer; it was not restored then. */
  isOlderThanNext: boolean;
}

/** Age is judged last: how far an old backup was proven is worth knowing. @param next the newest of the other copies */
export async function proveBackupFile(
  spec: BackupSpec,
  found: FoundBackup,
  reader: BackupReader,
  context: BackupContext,
  next: Dating['next'] = null,
): Promise<FileProofResult> {
  const { name, evidence } = found;
  const dating: Dating = { found, next, madeAt: found.madeAt, isOlderThanNext: false };
  const ladder = new ProofLadder(spec.level, context);
  if (found.size === 0) {
    ladder.set('seen', levelFailed('size', faultEmpty('the backup is empty: 0 bytes')));
    return { finding: ladder.finding(name, evidence), ...dating };
  }
  ladder.set('seen', levelProven('size and time', `${found.size} bytes`));
  const digest = spec.sha256 !== undefined || spec.sums !== undefined;
  if (ladder.wants('listed') || digest || found.toFetch === 0)
    await fetchAndProve({ spec, context, ladder, evidence, reader, dating }, found);
  const { madeAt } = dating;
  Object.assign(evidence, {
    age_s: ageSeconds(madeAt.at, context.clock.now()),
    made_at: new Date(madeAt.at).toISOString(),
    dated_by: madeAt.by,
  });
  const finding = applyMaxAge(ladder.finding(name, evidence), {
    spec,
    outageMs: context.outageMs,
    name,
    mtimeMs: madeAt.at,
    copies: [madeAt.at, ...found.others],
    now: context.clock.now(),
    madeAt,
  });
  return { finding, ...dating };
}

type FileProof = ProofInProgress & { reader: BackupReader; dating: Dating };

interface Dating extends Omit<FileProofResult, 'finding'> {
  found: FoundBackup;
  next: { madeAt: BackupTime } | null;
}

/** What was fetched is removed afterwards. */
async function fetchAndProve(parts: FileProof, found: FoundBackup): Promise<void> {
  const { context } = parts;
  if (found.toFetch === 0) return proveFetched(parts, await found.fetch('', context));
  return removeAfter(createTemporaryFolder(context.scratchDir), async (folder) => {
    const fetched = await withFreeSpace(context, found.toFetch, (guarded) => found.fetch(folder, guarded));
    await proveFetched(parts, fetched);
  });
}

async function proveFetched(parts: FileProof, fetched: FetchedBackup): Promise<void> {
  const { spec, context, ladder, evidence } = parts;
  const outside = fetched.folder
    ? await judgeFolderSums(spec, fetched.path, context)
    : await judgeFileSums(spec, fetched, evidence, context);
  const proof = outside ?? fetched.proof;
  const failed = [outside, fetched.proof].find((result) => result?.ok === false);
  if (failed != null) return ladder.fail('intact', failed.by, failed);
  if (fetched.folder && spec.cipher !== undefined)
    throw new InconclusiveError(
      'refused',
      'The check gives a `cipher`, but this backup is a folder. Only a single file can be encrypted: pack the folder first.',
    );
  await decryptAndProve({
    ...parts,
    path: fetched.path,
    outside: proof?.ok === true || proof?.warning !== undefined ? proof : null,
  });
}

interface LocalFileProof extends FileProof {
  path: string;
  outside: LevelResult | null;
}

/** From the file on disk upwards; a sealed backup is opened first, into a private folder that is removed afterwards. */
async function decryptAndProve(parts: LocalFileProof): Promise<void> {
  const { spec, context, ladder } = parts;
  if (!ladder.wants('listed')) return;
  context.observer?.began?.('listed');
  const { cipher } = spec;
  const isOwnPassword = cipher?.answer === undefined && parts.reader.tryPassword !== undefined;
  if (cipher === undefined || isOwnPassword) return unpackAndProve(parts);
  const folder = createPrivateTemporaryFolder(context.scratchDir, Number(parts.evidence['size']));
  return removeAfter(folder, async () => {
    const opened = await decryptSealedBackup(cipher, parts.path, join(folder, 'backup'), context);
    if (opened.ok === false) return ladder.fail('listed', opened.by, opened);
    await unpackAndProve({
      ...parts,
      path: join(folder, 'backup'),
      outside: parts.outside ?? proofBySeal(cipher),
    });
  });
}

/** Readers that seek in the backup get it unpacked; the others unpack as they read. */
async function unpackAndProve(parts: LocalFileProof): Promise<void> {
  if (parts.reader.needsPlainFile !== true) return inspectAndProve(parts);
  const fault = await readOrDescribeFault(
    () =>
      withUnpackedFile(
        parts.path,
        parts.context,
        async (plain) => {
          await unpackCompanions(parts.path, plain, parts.reader.beside ?? [], parts.context);
          const proof = plain.checksummed ? intactByCompression(plain, '') : null;
          await inspectAndProve({ ...parts, path: plain.path, outside: parts.outside ?? proof });
          return null;
        },
        { keepsArchive: parts.reader.isArchiveLayer === true },
      ),
    parts.context.signal,
    'backup',
  );
  if (fault !== null) parts.ladder.set('listed', levelFailed('reading to the end', fault));
}

/** A preview saves one reading. Only a restore that succeeds confirms it; after any other end the backup is read after all. */
async function inspectAndProve(parts: LocalFileProof): Promise<void> {
  const { reader, path, context, ladder } = parts;
  if (shouldStream(parts) && (await proveStreamed(parts))) return;
  const mayPreview = ladder.wants('restored') && context.observer?.inspected === undefined;
  const preview = mayPreview ? await reader.preview?.(path, context) : null;
  if (preview == null) return proveInspected(parts, await inspectOrName(parts));
  const [attempt] = await Promise.allSettled([proveInspected(parts, preview)]);
  if (!ladder.holds('restored')) {
    context.signal.throwIfAborted();
    const { listed } = await inspectOrName(parts);
    if (listed.ok === false) {
      ladder.withdraw('listed');
      return ladder.fail('listed', listed.by, listed);
    }
  }
  if (attempt.status === 'rejected') throw attempt.reason;
}

/** What can be said without restoring, then the restore. */
async function proveInspected(parts: LocalFileProof, inspection: BackupInspection): Promise<void> {
  const goesOn = noteInspection(parts, inspection);
  if (!parts.ladder.isBroken) await parts.context.observer?.inspected?.(parts.path);
  if (!goesOn) return;
  const bytes = inspection.restoredSize ?? Number(parts.evidence['size']);
  const needed = Math.max(Number(parts.evidence['size']), bytes);
  if (!shouldStream(parts) && shouldStream(parts, needed) && (await proveStreamed(parts))) return;
  await withFreeSpace(parts.context, needed, (guarded) =>
    restoreAndJudge({ ...parts, context: guarded }, bytes, inspection),
  );
}

/** @returns false if the backup has to be restored after all */
async function proveStreamed(parts: LocalFileProof): Promise<boolean> {
  const pass = parts.reader.stream?.(parts.path);
  if (pass === undefined) return false;
  return withStreamedFiles(pass, parts.context, async (files, inspection) => {
    if (noteInspection(parts, await nameOtherContent(parts, inspection)))
      await judgeStreamed(parts, files, 'reading as a stream');
  });
}

/** @returns whether the proof goes on to the content */
function noteInspection(parts: LocalFileProof, inspection: BackupInspection): boolean {
  const { context, ladder } = parts;
  if (inspection.evidence !== undefined) Object.assign(parts.evidence, inspection.evidence);
  const { dumpedFrom } = inspection;
  if (dumpedFrom !== undefined) parts.evidence['dumped_from'] = `${dumpedFrom.name} ${dumpedFrom.series ?? ''}`.trim();
  noteTime(parts.dating, inspection);
  parts.evidence['age_s'] = ageSeconds(parts.dating.madeAt.at, context.clock.now());
  return setInspection(ladder, inspection, parts.outside) && ladder.wants('restored') && !parts.dating.isOlderThanNext;
}

async function inspectOrName(parts: LocalFileProof): Promise<BackupInspection> {
  return nameOtherContent(parts, await parts.reader.inspect(parts.path, parts.context));
}

/** A file that is no backup of the expected kind is named for what it is, if that can be told. */
async function nameOtherContent(
  { spec, reader, path, context }: LocalFileProof,
  inspection: BackupInspection,
): Promise<BackupInspection> {
  if (inspection.listed.ok === true || reader.isArchiveLayer === true || !statSync(path).isFile()) return inspection;
  const other = await detectOtherContent(path, spec.engine, context);
  return other === null ? inspection : { ...inspection, listed: levelFailed('the first bytes', other) };
}

function noteTime(dating: Dating, { madeAt: stated }: BackupInspection): void {
  const { found, next } = dating;
  if (stated !== undefined) dating.madeAt = dateBackup({ name: found.name, fileMs: found.mtimeMs, stated });
  dating.isOlderThanNext = next !== null && dating.madeAt.atLatest < next.madeAt.at;
}

/** The restored copy is stopped in any case. A fault of this laptop ends as unknown, with the levels proven so far. */
async function restoreAndJudge(parts: LocalFileProof, bytes: number, { dumpedFrom }: BackupInspection): Promise<void> {
  const { spec, reader, path, context, ladder } = parts;
  context.observer?.began?.('restored');
  const start = context.clock.uptime();
  let restored: RestoredBackup;
  try {
    restored = await reader.restore(path, context, { database: spec.database, dumpedFrom });
  } catch (thrown) {
    if (thrown instanceof RestoreFailed)
      return ladder.fail('restored', 'restore', prefixFault('it cannot be restored', thrown));
    if (thrown instanceof EngineError && thrown.code === 'not-found')
      throw new InconclusiveError(thrown.code, describeError(thrown), soFar(parts));
    if (!(thrown instanceof InconclusiveError)) throw thrown;
    throw new InconclusiveError(thrown.reason, thrown.message, { ...soFar(parts), ...thrown.evidence });
  }
  try {
    const { unproven, detail, warning, note } = restored;
    if (note !== undefined) addNote(parts.evidence, note);
    if (unproven === undefined) {
      delete parts.evidence['judged']; // it names the limits of a reading without a restore
      recordRestoreRate(parts, start, bytes);
      await recordDatabaseRoom(parts, restored, bytes);
      ladder.set('restored', { ...levelProven('restore', detail), warning });
    } else ladder.set('restored', levelUnprovable('restore', detail));
    await judgeRestored(parts, restored.query, restored.files);
    if (restored.exported !== undefined) await context.observer?.restored?.(restored.exported, restored.query);
    if (unproven?.isPartial === true) ladder.withdraw('asserted');
    if (unproven !== undefined && !ladder.isBroken)
      throw new InconclusiveError(unproven.reason, unproven.message, { ...soFar(parts), ...unproven.evidence });
  } finally {
    await restored.stop();
  }
}

function addNote(evidence: Evidence, note: string): void {
  evidence['note'] = typeof evidence['note'] === 'string' ? `${evidence['note']} ${note}` : note;
}

/** A checksum from outside covers every byte, so it stands before what the format can say of itself. */
function setInspection(ladder: ProofLadder, inspection: BackupInspection, outside: LevelResult | null): boolean {
  if (!ladder.set('listed', inspection.listed)) return false;
  if (inspection.intact?.ok === false) return ladder.set('intact', inspection.intact);
  if (ladder.wants('intact') || outside !== null) {
    const inside = inspection.intact;
    ladder.set(
      'intact',
      outside ?? inside ?? levelFailed('the format', faultUnproven('its content could not be checked')),
    );
  }
  return true;
}

function soFar({ ladder, evidence }: Pick<LocalFileProof, 'ladder' | 'evidence'>): Evidence {
  return { ...evidence, level: ladder.level, wanted: ladder.wanted, rungs: ladder.rungs };
}
