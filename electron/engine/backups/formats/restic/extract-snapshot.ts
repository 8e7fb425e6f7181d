/** Extracts a whole restic snapshot into a temporary folder. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pluralize } from '../../../../contract/wording.ts';
import { nonEmptyLines } from '../../../base/files/characters.ts';
import { makeAccessibleToOwner } from '../../../base/tool/temporary-folder.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import { queryFolder } from '../../contents/folder-query.ts';
import { levelVerified } from '../../core/levels.ts';
import { fileSystemLimit } from '../../core/system-limits.ts';
import { faultEmpty, prefixFault } from '../../core/fault.ts';
import { isRoot } from '../../streamed/file-owners.ts';
import { ownersWithAttributes } from '../tar/folder-attributes.ts';
import { type FileOwners, filesInFolder } from '../../core/restored-files.ts';
import type { Repository, RepositoryTask } from './repository.ts';
import { faultLine, outputOf } from './restic-errors.ts';
import type { Snapshot } from './snapshots.ts';
import { listNodes } from './list-nodes.ts';
import { parseErrors } from './restore-batch.ts';
import { describeCorruptFiles } from '../corrupt-files.ts';

/**
 * Returns the paths that failed only because they require root (devices, ownership, some attributes). Returns null if
 * there was any other error.
 */
function forbiddenPaths({ stderr }: ToolOutcome): string[] | null {
  const faults = nonEmptyLines(stderr.text).filter((line) => !/^Fatal: There were \d+ errors$/u.test(line));
  const paths = faults.map((line) => /^ignoring error for (.+?): (?:.*: )?operation not permitted$/u.exec(line)?.[1]);
  return process.getuid?.() === 0 || stderr.truncated || paths.length === 0 || paths.includes(undefined)
    ? null
    : paths.flatMap((path) => path ?? []);
}

/** restic errors that indicate a fault in the repository rather than in the target directory. */
const CORRUPT_DATA =
  /ciphertext verification failed|(?:invalid|wrong) data returned|not found in (?:repository|index)/iu;

async function listedOwners(repository: Repository, { id }: Snapshot): Promise<FileOwners> {
  const nodes = await listNodes(repository, id);
  return Object.assign(new Map(Array.from(nodes, ({ name, owner }) => [name, owner])), { hasUnreadAttributes: true });
}

async function listCorrupt(repository: Repository, { id }: Snapshot, outcome: ToolOutcome): Promise<string[]> {
  const errors = parseErrors(outcome, await listNodes(repository, id).catch(() => [])) ?? [];
  const files = errors.flatMap(({ file, output }) => (CORRUPT_DATA.test(output) ? (file ?? []) : []));
  return files.length < errors.length ? [] : [...new Set(files)];
}

export async function extractSnapshot(repository: RepositoryTask, newest: Snapshot, bytes: number): Promise<void> {
  const { reading, context, callWatched, scratch } = repository;
  const target = join(scratch, 'restored');
  mkdirSync(target, { mode: 0o700 });
  reading.begin('restored');
  context.progress('restoring into a folder');
  const start = context.clock.uptime();
  const outcome = await callWatched(context, 'restore', newest.id, '--target', target, '--verify');
  const forbidden = outcome.ok ? [] : forbiddenPaths(outcome);
  if (forbidden === null) {
    const found = await repository.explain(outcome);
    const limit = CORRUPT_DATA.test(outcome.stderr.text) ? null : fileSystemLimit(faultLine(outputOf(outcome)));
    if (limit !== null) throw limit;
    const corrupt = await listCorrupt(repository, newest, outcome);
    const detail = corrupt.length === 0 ? found.detail : describeCorruptFiles(corrupt);
    return reading.fail('restored', 'restic restore', prefixFault('the restore failed', { ...found, detail }));
  }
  if (process.getuid?.() !== 0 && context.keepsFiles !== true) makeAccessibleToOwner(target);
  const owners = async () => (isRoot() ? ownersWithAttributes(target, context) : listedOwners(repository, newest));
  const files = { ...filesInFolder(target), owners, needsRoot: forbidden };
  reading.noteRestoreRate(start, bytes);
  if (files.list.length === 0)
    return reading.fail('restored', 'restic restore', faultEmpty('the restic snapshot is empty: it contains no files'));
  const detail = `${pluralize(files.list.length, 'file', 'files')} into a folder, verified against the repository`;
  reading.set('restored', levelVerified('restic restore --verify', detail));
  await repository.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
}
