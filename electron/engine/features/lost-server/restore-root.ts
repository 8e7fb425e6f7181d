/** Streams all files of a restore point into a throwaway host, with their numeric owners. */
import { randomBytes } from 'node:crypto';
import { EngineError, describeError, toEnvelope } from '../../../contract/errors.ts';
import type { ListedPath } from '../../backups/transfer/file-listing.ts';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { RestoreRequest } from '../../checks/restore-test/restore-to-target.ts';
import type { DatedRestorePoint } from '../../../contract/restore-test.ts';
import { DATA_DISK } from '../../sandbox/scripts/disk-folders.ts';
import { isMapped } from '../../sandbox/id-map.ts';
import { namesOfFiles } from '../../backups/core/file-list.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';
import type { CopyHost } from './copy-host.ts';
import { type DataReceiver, type SentData, ReceiverFailed } from '../../backups/core/data-receiver.ts';
import { type CreateDestination, type StartedTransfer, deliverAll } from '../../restore/staging/file-delivery.ts';
import type { FilePass } from '../../backups/core/file-pass.ts';
import { TargetFolder } from '../../restore/step/target-folder.ts';
import { FileTransfer } from '../../backups/transfer/file-transfer.ts';
import { planLocalFolder } from '../../backups/transfer/local-folder.ts';
import { passOverExtracted } from '../../backups/transfer/pass-over-tree.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { FILES } from '../../backups/contents/content.ts';
import { type BackupRestoreRequest, levelOfCopy } from '../../restore/staging/staged.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { type Staging, stageBackup, judgeStaging } from '../../restore/staging/stage-backup.ts';
import { explainNothingStaged } from '../../restore/staging/conclude-restore.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { BackupAccess } from '../../checks/restore-test/test-context.ts';
import { trackProgress } from '../../backups/core/track-progress.ts';
import { removeAfter, createTemporaryFolder } from '../../base/tool/temporary-folder.ts';

export interface RestoredRoot {
  /** Where the backup's top folder is in the host. */
  folder: string;
  paths: ReadonlyMap<string, ListedPath>;
  /** `part` is the path in the backup, even if the root is in a folder of it. */
  dumps: { path: string; part: string; format: BackupFormatId; madeMs?: number | undefined }[];
}

export interface RootRequest extends Pick<RestoreRequest, 'backup' | 'by' | 'onProgress'>, BackupAccess {
  copy: DatedRestorePoint;
  /** Restores only this folder, under its path in the backup. */
  part?: { path: string; bytes: number };
}

const STAGING = { room: `${DATA_DISK}/`, new: 'backup' };
const FOLDER = STAGING.room + STAGING.new;
const EXTRACT = `tar -x -p -f - --numeric-owner --acls --xattrs --xattrs-include='*' --warning=no-timestamp -C "$1"`;
/** The last id that a throwaway host has an account for. */
const NOBODY = 65_534;

function ownerOn({ idMap }: CopyHost, { recorded, mode }: ListedPath): FileOwner {
  const owner = recorded ?? { uid: 0, gid: 0, mode };
  const available = (id: number): number => (id !== NOBODY + 1 && isMapped(idMap, id) ? id : NOBODY);
  return { ...owner, uid: available(owner.uid), gid: available(owner.gid) };
}

export function listLargeOwners({ paths }: RestoredRoot): Map<string, { uid: number; gid: number }> {
  const owners = new Map<string, { uid: number; gid: number }>();
  for (const [path, { recorded }] of paths) {
    const { uid = 0, gid = 0 } = recorded ?? {};
    if (Math.max(uid, gid) > NOBODY) owners.set(`/${path}`, { uid, gid });
  }
  return owners;
}

function receiverOf(host: CopyHost): DataReceiver {
  const run = async (script: string, args: readonly string[], input?: SentData): Promise<void> => {
    await host.run(script, args, input && { stream: input.stream }).catch((thrown: unknown) => {
      throw new ReceiverFailed(describeError(thrown));
    });
  };
  return {
    open: () => run('rm -rf "$1" && mkdir "$1"', [FOLDER]).then(() => STAGING),
    send: (data) => run(EXTRACT, [FOLDER], data),
    run: ({ script, args, input }) => run(script, args, input),
  };
}

function destinationOf(host: CopyHost, onListed: (paths: RestoredRoot['paths']) => void): CreateDestination {
  const ownerOf = (file: ListedPath): FileOwner => ownerOn(host, file);
  return (_, context) => {
    function start<Result>(pass: FilePass<Result>): StartedTransfer<Result> {
      const folder = new TargetFolder(receiverOf(host), '', context.clock.now());
      const transfer = new FileTransfer(pass, folder, (_path, file) => ownerOf(file));
      const settle = async (paths: string[]) => {
        await transfer.settle(planLocalFolder(transfer.listing, ownerOf), context);
        await folder.promote('');
        onListed(transfer.listing.paths);
        return { paths };
      };
      return { transfer, settle };
    }
    return {
      start,
      async takeExtracted(files) {
        const top = await files.onDisk([...namesOfFiles(files.list)]);
        return deliverAll(start(passOverExtracted(top, await files.owners?.())), () => true, context);
      },
    };
  };
}

function notRestored({ outcome, summary }: { outcome: string; summary: string }): EngineError {
  return new EngineError(outcome === 'fail' ? 'bad' : 'refused', summary, {
    hint: outcome === 'fail' ? 'Select an earlier restore point with --time.' : 'Fix this, then try again.',
  });
}

/** @throws EngineError if nothing is staged */
export async function stagePart(
  { backup, copy }: RootRequest,
  spec: BackupSpec,
  order: BackupRestoreRequest,
  context: BackupContext,
): Promise<Staging> {
  const level = levelOfCopy(backup, copy, spec.engine);
  const staging = await withStoredCredentials(spec, context, (withKeys) => stageBackup(spec, level, order, withKeys));
  context.signal.throwIfAborted();
  if (staging.staged.length === 0) throw notRestored(explainNothingStaged(judgeStaging(staging), order));
  return staging;
}

async function sendFiles(
  host: CopyHost,
  request: RootRequest,
  spec: BackupSpec,
  context: BackupContext,
): Promise<RestoredRoot> {
  const root: RestoredRoot = { folder: FOLDER, paths: new Map(), dumps: [] };
  if (FORMATS[spec.engine].content !== FILES) return root;
  const order: BackupRestoreRequest = {
    target: { kind: 'folder', at: FOLDER },
    only: request.part?.path ?? null,
    database: undefined,
    takesOwners: () => false,
    destination: destinationOf(host, (paths) => (root.paths = paths)),
  };
  const staging = await stagePart(request, spec, order, context);
  const dumps = staging.nodes.flatMap(({ part, node }) =>
    node.state === 'opened' ? { path: part, part, format: node.engine, madeMs: node.timing?.at } : [],
  );
  return { ...root, dumps };
}

/** @throws EngineError `bad` if the restore point is corrupt */
export const restoreRoot = (folder: DataFolder, host: CopyHost, request: RootRequest): Promise<RestoredRoot> =>
  restoreToSandbox(folder, request, request.part?.path ?? null, (spec, context) =>
    sendFiles(host, request, spec, context),
  );

/** Opens the restore point, and journals the work as a restore. */
export function restoreToSandbox<Result>(
  { proofs, journal }: DataFolder,
  request: RootRequest,
  only: string | null,
  work: (spec: BackupSpec, context: BackupContext) => Promise<Result>,
): Promise<Result> {
  const { backup, copy, by } = request;
  const about = { id: randomBytes(6).toString('hex'), name: backup.name, to: 'sandbox', only, copy: copy.name };
  const record = (type: 'restore.started' | 'restore.ended', data: Record<string, string>): void => {
    journal.append({ type, run: null, actor: 'engine', data: { ...about, ...data } });
  };
  return proofs.withContext(backup.source, request, async (context) => {
    const { report } = trackProgress(context.clock, request.onProgress);
    record('restore.started', { at: backup.pattern, by });
    try {
      const result = await removeAfter(createTemporaryFolder(context.scratchDir), async (scratchDir) => {
        const own = { ...context, scratchDir, hidesData: true, progress: report };
        const spec = await buildSpec(request, copy, own).catch((thrown: unknown) =>
          verdictFromError(thrown, own.signal),
        );
        if ('outcome' in spec) throw notRestored(spec);
        return work(spec, own);
      });
      record('restore.ended', { outcome: 'pass', written: 'all' });
      return result;
    } catch (thrown) {
      record('restore.ended', { outcome: 'unknown', error: toEnvelope(thrown).code });
      throw thrown instanceof ReceiverFailed ? new EngineError('refused', thrown.message) : thrown;
    }
  });
}
