/** Restores a batch of files into a folder on this laptop. Only their content is used. */
import { freeBytes } from '../../../base/files/file-access.ts';
import { makeAccessibleToOwner } from '../../../base/tool/temporary-folder.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { namesOfFiles } from '../../core/file-list.ts';
import type { BackupContext } from '../../core/context.ts';
import type { FoundFault } from '../../core/fault.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { RESERVE, withFreeSpace } from '../../core/with-free-space.ts';
import type { ResticNode } from './list-nodes.ts';
import type { Batch } from './plan-batches.ts';
import type { Repository } from './repository.ts';

const MAX_BATCH_BYTES = 256 * 1024 ** 2;
/** Several steps run in parallel, and each has up to two batches. */
const SHARE_OF_DISK = 1 / 16;

const IGNORED = 'ignoring error for /';
/** These errors leave a file's content intact, or the file absent. */
const OF_METADATA =
  /^(?:xattr\.|failed to restore timestamp|error restoring \w+ attributes|(?:UtimesNano|l?chown|chmod|symlink|link|CreateHardlink|mknod|mkdir|MkdirAll)\b)/iu;
const OF_NAME = /: (?:file name too long|illegal byte sequence|The filename, .* syntax is incorrect\.)$/u;

export interface BatchFault extends FoundFault {
  /** Null if restic stopped early, or did not name every file that it could not read. */
  files: string[] | null;
}

export const maxBatchBytes = ({ scratch }: Repository): number =>
  Math.min(MAX_BATCH_BYTES, (freeBytes(scratch) - RESERVE) * SHARE_OF_DISK);

/**
 * Returns null if restic has found no fault. A file that this laptop cannot store is absent then.
 * @throws InconclusiveError if the repository is not to blame
 */
export async function restoreBatch(
  repository: Repository,
  { snapshot, batch, folder }: { snapshot: string; batch: Batch<ResticNode>; folder: string },
  context: BackupContext,
): Promise<BatchFault | null> {
  const args = ['restore', snapshot, '--quiet', `--target=${folder}`, ...batch.options];
  const outcome = await withFreeSpace(context, 0, (guarded) => repository.callWatched(guarded, ...args));
  if (process.getuid?.() !== 0) makeAccessibleToOwner(folder);
  if (outcome.ok) return null;
  const errors = parseErrors(outcome, batch.files);
  if (errors === null) return { ...(await repository.explain(outcome)), files: null };
  if (errors.length === 0) return null;
  const local = errors.find(({ output }) => output.includes(folder));
  if (local !== undefined)
    throw saysDiskFull(local.output)
      ? diskFull()
      : new InconclusiveError('unsupported', `restic could not write to this laptop's disk: ${local.output}.`);
  // A file's name must not decide what kind of error this is.
  const text = errors.map(({ output }) => output).join('\n');
  const { fault, detail } = await repository.explain({ ...outcome, stderr: { text, truncated: false } });
  const files = errors.flatMap(({ file }) => file ?? []);
  return { fault, detail, files: files.length < errors.length ? null : [...new Set(files)] };
}

interface FileError {
  file: string | undefined;
  /** What restic has printed after the name. */
  output: string;
}

/** Returns the errors that concern content. Returns null unless restic has tried every file, and printed every error. */
export function parseErrors({ stderr }: ToolOutcome, files: Iterable<ResticNode>): FileError[] | null {
  const lines = stderr.text.split(/\r?\n/u).filter((line) => line.startsWith(IGNORED));
  if (!stderr.text.includes(`There were ${lines.length} errors`)) return null;
  const names = new Set(namesOfFiles(files));
  const errors = lines.map((whole) => {
    const line = whole.slice(IGNORED.length);
    const starts = [...line.matchAll(/: /gu)].map(({ index }) => line.slice(0, index));
    const file = starts.findLast((start) => names.has(start));
    return { file, output: line.slice((file ?? starts[0] ?? '').length + 2) };
  });
  return errors.filter(({ output }) => !OF_METADATA.test(output) && !OF_NAME.test(output));
}
