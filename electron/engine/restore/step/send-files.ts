/** Sends the files of a `restore` step to the staging folder on its target. */
import type { StageRequest } from '../../../contract/stage-request.ts';
import { namesOfFiles } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import type { FilePass } from '../../backups/core/file-pass.ts';
import { savedPathsOf } from '../open/origin-of.ts';
import { FileTransfer } from '../../backups/transfer/file-transfer.ts';
import { passOverExtracted } from '../../backups/transfer/pass-over-tree.ts';
import {
  type CreateDestination,
  type DeliveredFiles,
  type StartedTransfer,
  deliverAll,
} from '../staging/file-delivery.ts';
import type { PreparedInput } from '../staging/prepared-input.ts';
import type { Staged } from '../staging/staged.ts';
import { ContentGuess } from './guess-content.ts';
import { type ContentRules, type FolderRules, planContent } from './plan-content.ts';
import type { SelectedPoint } from './routes/route.ts';
import { TargetFolder } from './target-folder.ts';
import { DiscardingFolder, NO_TARGET } from './discarding-target.ts';

export function folderRulesOf({ order, restore }: SelectedPoint): Omit<FolderRules, 'savedPaths'> {
  const production = order.owner === '' ? restore.productionOwners() : null;
  return { request: order, production, namespaces: restore.namespaces, rootGuard: restore.rootGuard };
}

/**
 * @param source Identifies the restore point.
 * @param first The folder for the backup's own files. Opening another would repeat the step's first actions.
 */
export function destinationOfStep(
  point: SelectedPoint,
  source: string,
  first: TargetFolder | DiscardingFolder,
): CreateDestination {
  const { receiver } = point.restore;
  const opened = [first];
  return ({ part, isWanted }, context) => {
    const rules = { ...folderRulesOf(point), isWanted };
    const ofPart = `${source}\n${part}`;
    const takeFolder = () => (part === '' ? opened.pop() : undefined) ?? createFolder(ofPart, receiver, context);
    return {
      start(pass, facts) {
        return startTransfer(pass, { ...rules, savedPaths: savedPathsOf(facts) }, takeFolder(), context);
      },
      async takeExtracted(files, savedPaths) {
        const names = [...namesOfFiles(files.list)];
        const owners = names.some(isWanted) ? await files.owners?.() : undefined;
        const pass = passOverExtracted(await files.onDisk(names), owners);
        return sendAll(pass, { ...rules, savedPaths }, createFolder(ofPart, receiver, context), context);
      },
    };
  };
}

/** Call this once the backup has been verified. A dump or a data folder is only sent now. */
export async function finishFiles(
  staged: Staged,
  request: StageRequest,
  receiver: DataReceiver,
  context: BackupContext,
): Promise<PreparedInput> {
  const { finish } = staged.kind === 'files' ? staged : await sendPlain(staged, request, receiver, context);
  if (finish === undefined) throw new Error('no files were sent');
  const { facts, notes } = await finish();
  // PostgreSQL rejects a world-readable data folder.
  return { facts: staged.kind === 'plain' && staged.file === null ? { ...facts, mode: '700' } : facts, notes };
}

function sendPlain(
  { folder, file, way }: Exclude<Staged, { kind: 'files' }>,
  request: StageRequest,
  receiver: DataReceiver,
  context: BackupContext,
): Promise<DeliveredFiles> {
  const selected = { top: '', names: file === null ? null : [file] };
  const isWanted = (path: string): boolean => file === null || path.split('/')[0] === file;
  const source = way.map(({ name }) => name).join('\n');
  const rules = { request, isWanted, savedPaths: [], selected };
  return sendAll(passOverExtracted(folder), rules, createFolder(source, receiver, context), context);
}

function sendAll(
  pass: FilePass,
  rules: ContentRules,
  folder: TargetFolder | DiscardingFolder,
  context: BackupContext,
): Promise<DeliveredFiles> {
  return deliverAll(startTransfer(pass, rules, folder, context), rules.isWanted, context);
}

export function createFolder(
  source: string,
  receiver: DataReceiver,
  { clock }: BackupContext,
): TargetFolder | DiscardingFolder {
  return receiver === NO_TARGET ? new DiscardingFolder() : new TargetFolder(receiver, source, clock.now());
}

function startTransfer<Result>(
  pass: FilePass<Result>,
  rules: ContentRules,
  folder: TargetFolder | DiscardingFolder,
  context: BackupContext,
): StartedTransfer<Result> {
  const guess = new ContentGuess(rules, pass);
  const transfer = new FileTransfer(pass, folder, (path, file, soFar) => guess.ownerOf(path, file, soFar));
  return {
    transfer,
    async settle(paths) {
      const { top, plan, input } = planContent(transfer.listing, rules);
      await transfer.settle(plan, context);
      const finish = async (): Promise<PreparedInput> => {
        await folder.promote(top);
        return input;
      };
      return { paths, finish };
    },
  };
}
