/** The proof levels of a repository of files: its snapshots are listed, it is checked, and the newest is restored. */
import { basename } from 'node:path';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { formatBytes, toSentence } from '../../../contract/wording.ts';
import { ageSeconds } from '../core/age.ts';
import type { BackupContext } from '../core/context.ts';
import type { RepositoryCopy, RepositoryListing } from './format.ts';
import { restoreIntoFolder } from '../contents/restore-into-folder.ts';
import { backupFailed, FaultError, faultEmpty, type FoundFault } from '../core/fault.ts';
import { isS3Address } from '../sources/s3/s3-address.ts';
import { applyMaxAge, judgeRestored, type ProofInProgress, recordRestoreRate } from '../core/judge-restored.ts';
import { levelProven, PROOF_LEVELS, ProofLadder } from '../core/ladder.ts';
import { judgeStreamed, shouldStream, withStreamedFiles } from '../streamed/read-streamed.ts';
import type { FilePass } from '../core/file-pass.ts';
import { withFreeSpace } from '../core/with-free-space.ts';
import { isRoot, ownersInPass, ownersOnDisk } from '../streamed/file-owners.ts';
import { InconclusiveError } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';

/** Each step throws FaultError when the backup is to blame, and InconclusiveError when this laptop is. */
export interface SnapshotReader {
  program: string;
  /** What the program calls a snapshot: "archive". */
  noun: string;
  /** What `check` or, without it, the restore proves of the bytes. */
  intact: string;
  /** Of two with the same time, the later one in the list is the newer. */
  list(): Promise<RepositoryCopy[]>;
  open(snapshot: RepositoryCopy): Promise<OpenedSnapshot>;
  check?(): Promise<void>;
}

export type SnapshotWork<T> = (spec: BackupSpec, reader: SnapshotReader, context: BackupContext) => Promise<T>;

export interface OpenedSnapshot {
  /** Bytes that a restore writes at the least. */
  size: number;
  /** Where its program can give the files without writing them. It needs `check`. */
  pass?: FilePass;
  restore(target: string, context: BackupContext): Promise<void>;
}

/** @param title "Borg repository" @returns its absolute path @throws InconclusiveError for a check that makes no sense for it */
export function localRepositoryPath(spec: BackupSpec, title: string, context: BackupContext): string {
  if (spec.sums !== undefined || spec.sha256 !== undefined)
    throw new InconclusiveError(
      'refused',
      `A ${title} has its own checksums. Remove \`sums\` and \`sha256\` from the check.`,
    );
  if (isS3Address(spec.at))
    throw new InconclusiveError(
      'unsupported',
      `Blackstart cannot read a ${title} in an object store. Copy it to this laptop first.`,
    );
  return context.resolve(spec.at);
}

/** Newest first. `stanza` chooses a series, and `restore.set` one snapshot. */
async function chooseSnapshots(spec: BackupSpec, reader: SnapshotReader): Promise<RepositoryCopy[]> {
  return (await reader.list())
    .filter(({ series }) => spec.stanza === undefined || series.includes(spec.stanza))
    .filter(({ name }) => spec.restore?.set === undefined || name === spec.restore.set)
    .toSorted((a, b) => a.madeMs - b.madeMs)
    .reverse();
}

export async function listSnapshots(
  spec: BackupSpec,
  reader: SnapshotReader,
): Promise<RepositoryListing | ProbeResult> {
  try {
    const [newest, ...older] = await chooseSnapshots(spec, reader);
    if (newest === undefined) return { copies: [] };
    const opened = await reader.open(newest).catch((thrown: unknown) => {
      // A broken snapshot is still a copy, and its proof says what is wrong.
      if (thrown instanceof FaultError && thrown.fault !== 'wrong-key') return newest;
      throw thrown;
    });
    return { copies: [{ ...newest, size: opened.size }, ...older] };
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    return notListable(spec, thrown);
  }
}

export const notListable = ({ at }: BackupSpec, { fault, detail }: FoundFault): ProbeResult =>
  backupFailed(fault, `The repository ${basename(at)}: ${toSentence(detail)}`, {});

export async function proveSnapshots(
  spec: BackupSpec,
  reader: SnapshotReader,
  context: BackupContext,
): Promise<ProbeResult> {
  const ladder = new ProofLadder(spec.level, context);
  const proof: ProofInProgress = { spec, context, ladder, evidence: { path: spec.at } };
  let snapshots: RepositoryCopy[] = [];
  ladder.set('seen', levelProven('its files', 'a repository is there'));
  try {
    context.observer?.began?.('listed');
    context.progress('opening the repository');
    snapshots = await chooseSnapshots(spec, reader);
    await proveNewest(proof, reader, snapshots);
  } catch (thrown) {
    if (!(thrown instanceof FaultError)) throw thrown;
    const { fault, detail } = thrown;
    ladder.fail(PROOF_LEVELS.find((level) => !ladder.holds(level)) ?? 'restored', reader.program, { fault, detail });
  }
  const [newest] = snapshots;
  if (newest === undefined) return ladder.finding(`The repository ${basename(spec.at)}`, proof.evidence);
  const name = `The ${reader.noun} ${newest.name}`;
  return applyMaxAge(ladder.finding(name, proof.evidence), {
    spec,
    name,
    outageMs: context.outageMs,
    mtimeMs: newest.madeMs,
    copies: snapshots.map(({ madeMs }) => madeMs),
    now: context.clock.now(),
  });
}

async function proveNewest(
  proof: ProofInProgress,
  reader: SnapshotReader,
  snapshots: readonly RepositoryCopy[],
): Promise<void> {
  const { spec, context, ladder, evidence } = proof;
  const [newest] = snapshots;
  if (newest === undefined)
    throw new FaultError(
      `it contains no ${reader.noun}${spec.stanza === undefined ? '' : ` of ${spec.stanza}`}`,
      'empty',
    );
  const age = ageSeconds(newest.madeMs, context.clock.now());
  Object.assign(evidence, { snapshot: newest.name, snapshots: snapshots.length, age_s: age });
  const { size, ...opened } = await reader.open(newest);
  evidence['size'] = size;
  if (size === 0) return ladder.fail('listed', reader.program, faultEmpty('it is empty: it has 0 bytes'));
  ladder.set('listed', levelProven(reader.program, `${reader.noun} ${newest.name}, ${formatBytes(size)}`));
  if (!ladder.wants('intact')) return;
  const intact = levelProven(reader.program, reader.intact);
  if (reader.check !== undefined) {
    context.observer?.began?.('intact');
    context.progress('reading the whole repository');
    await reader.check();
    ladder.set('intact', intact);
    if (!ladder.wants('restored')) return;
  }
  context.observer?.began?.('restored');
  if (opened.pass !== undefined && shouldStream(proof, size)) {
    if (await withStreamedFiles(opened.pass, context, (files) => judgeStreamed(proof, files, reader.program))) return;
  }
  await withFreeSpace(context, size, async (guarded) => {
    const start = context.clock.uptime();
    const { pass } = opened;
    const restored = await restoreIntoFolder(
      guarded,
      (target) => opened.restore(target, guarded),
      async (target) =>
        pass === undefined ? (isRoot() ? ownersOnDisk(target) : new Map()) : ownersInPass(pass, guarded),
    );
    try {
      recordRestoreRate(proof, start, size);
      ladder.set('restored', levelProven(reader.program, restored.detail));
      if (!ladder.holds('intact')) ladder.set('intact', intact);
      await judgeRestored({ ...proof, context: guarded }, restored.query, restored.files);
    } finally {
      await restored.stop();
    }
  });
}
