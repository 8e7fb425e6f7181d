/** Opens the dumps, databases and archives inside a backup, using the same code as for the outer backup. */
import type { FoundLayout } from '../../detection/applications/find-layouts.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { checkUnopened } from '../../detection/restore-points/check-unopened.ts';
import {
  type IdentifiedBackup,
  identifyRestorePoint,
  resultOfUnopened,
} from '../../detection/restore-points/identify-restore-point.ts';
import { THIS_LAPTOP } from '../../detection/restore-points/this-laptop.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { backupFailed, describeFault, faultCorrupt } from '../../backups/core/fault.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import { firstFailed, levelUnverified, levelVerified } from '../../backups/core/levels.ts';
import { unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { BACKUP_SECRET, type BackupSpec, specFor } from '../../backups/core/spec.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { findParts, type FoundPart } from '../../detection/parts/find-parts.ts';
import { type BackupNode, closedNode, type PartNode, type OpenedNode } from '../read/node.ts';
import { pluralize } from '../../../contract/wording.ts';
import { BACKUP_WORD } from '../../backups/names/part-names.ts';
import { isDated } from '../../backups/names/series.ts';
import { MAX_SHARE } from '../../detection/parts/role-of-part.ts';
import { type FoundRepository, listRepository } from '../../detection/restore-points/list-repository.ts';
import { selectAffordable, type StreamedPart, supplyParts } from './supply-parts.ts';
import type { DatabaseId } from '../../../contract/databases.ts';
import { filesWithPrefix, findFile } from '../../backups/core/file-list.ts';
import { LIVE_POSTGRES_COPY, warnOfLiveCopy } from '../../backups/formats/copied-directory.ts';
import { NOT_LOADED } from '../read/read-dump.ts';

/** Maximum nesting depth, including the backup itself. */
const DEEPEST = 6;
/** Maximum number of parts per backup, across all depths. */
const MAX_PARTS = 100;
/** Unopened dumps beyond this limit are counted but not listed. */
const MAX_LISTED = 20;

export interface PartOpener {
  /** Depth of the backup that contains the parts, where 1 is the outermost. */
  depth: number;
  /** Number of parts opened so far. */
  opened: { count: number };
  open(spec: BackupSpec, part: FoundPart): Promise<BackupNode>;
}

interface PartLimits extends Pick<PartOpener, 'depth' | 'opened'> {
  /** Returns the parts for which a streamed backup is read again. Defaults to all. */
  selectNeeded?: (parts: readonly FoundPart[]) => FoundPart[];
  /** If true, even those stay closed if they cost too much time or disk space. */
  isOptional?: boolean;
}

/** A part with a known format that can be opened. */
export interface IdentifiedPart extends Omit<PartNode, 'node'> {
  spec: BackupSpec;
  layers: IdentifiedBackup['layers'];
  cipher: IdentifiedBackup['cipher'];
}

/** Parts are opened sequentially, so that only one needs disk space at a time. */
export async function openParts(
  files: RestoredFiles,
  layouts: readonly FoundLayout[],
  opener: PartOpener,
  context: BackupContext,
): Promise<PartNode[]> {
  const opened: PartNode[] = [];
  for await (const part of identifyParts(files, layouts, opener, context))
    opened.push(
      'node' in part
        ? part
        : await openPart(part, opener, context).catch((thrown: unknown) => ({
            ...closedPart(part.found, verdictFromError(thrown, context.signal)),
            name: part.name,
          })),
    );
  return opened;
}

/** Yields a closed node for each part that cannot be opened. */
export async function* identifyParts(
  files: RestoredFiles,
  layouts: readonly FoundLayout[],
  limits: PartLimits,
  context: BackupContext,
): AsyncGenerator<IdentifiedPart | PartNode> {
  const masked = <Part extends { name: string }>(part: Part): Part => ({
    ...part,
    name: context.redactor.text(part.name),
  });
  // A server's directory matters even below a folder such as media.
  const all = (await findParts(files, layouts, limits.isOptional !== true)).map((found): FoundPart =>
    found.role === 'listed' && isDirectoryOfSystem(found, context) ? { ...found, role: 'side' } : found,
  );
  const tested: FoundPart[] = [];
  for (const found of all.filter(({ role }) => role !== 'listed')) {
    const node = describeDirectory(found, files, context);
    const title = found.folder?.unopened?.title ?? 'Data directory';
    if (node === null) tested.push(found);
    else yield masked({ found, name: toDisplayName(found.name), title, looksLikeDatabase: true, node });
  }
  const selected = limits.selectNeeded?.(tested) ?? tested;
  const needed = limits.isOptional === true ? await selectAffordable(files, tested, selected, context) : selected;
  const { streams, absent } = await supplyParts(files, tested, needed, context);
  for (const found of tested) {
    if (absent.has(found)) {
      yield masked(absentPart(found, files));
      continue;
    }
    const parts = await identifyPart(found, limits, context, streams.get(found)).catch((thrown: unknown) => [
      closedPart(found, verdictFromError(thrown, context.signal)),
    ]);
    yield* parts.map((part) => masked(part));
    context.signal.throwIfAborted();
  }
  yield* listOnly(all.filter(({ role }) => role === 'listed')).map((part) => masked(part));
}

function absentPart(found: FoundPart, { streamed }: RestoredFiles): PartNode {
  const scan = streamed?.decompressed.get(found.name);
  if (scan !== undefined && 'fault' in scan)
    return closedPart(found, backupFailed(scan.fault, describeFault(null, scan.detail), {}));
  const why = 'The file was not kept on this laptop, so it was not opened. A restore test checks its content.';
  return closedPart(found, unknown('incidental', why));
}

function listOnly(all: readonly FoundPart[]): PartNode[] {
  const why =
    'The file looks like a dump, but is stored among user or application files. To test it, restore it and then test it directly.';
  return all.slice(0, MAX_LISTED).map((found, index) => {
    const more = index === MAX_LISTED - 1 ? all.length - MAX_LISTED : 0;
    const rest = more === 0 ? '' : ` The same applies to ${pluralize(more, 'smaller file', 'smaller files')}.`;
    return closedPart(found, unknown('incidental', why + rest), 'Dump');
  });
}

// Opens a repository nested in a backup, using the outer backup's key. Each backup series in it becomes a part.

/** A part may use a different key than the outer backup, so a decryption failure is not reported as corruption. */
const hasOwnKey = (): CheckVerdict =>
  unknown(
    'secret-missing',
    'This part is encrypted with a separate key. Restore the backup, then test the part with that key.',
  );

/** Returns a spec for the latest backup of each series, or a verdict that explains why there is none. */
async function specsOfRepository(
  found: FoundRepository,
  context: BackupContext,
  secret: string,
): Promise<BackupSpec[] | CheckVerdict> {
  const listed = await listRepository(found, THIS_LAPTOP, { ...context, tracker: undefined }, secret);
  if (listed.state === 'locked') return hasOwnKey();
  if (listed.state === 'failed') return listed.result;
  const stanzas =
    listed.stanzas.length > 0 ? listed.stanzas : [listed.spec.stanza, ...(listed.known.other_stanzas ?? [])];
  return stanzas.map((stanza) => ({ ...listed.spec, level: 'restored', stanza }));
}

async function openPart(part: IdentifiedPart, opener: PartOpener, context: BackupContext): Promise<PartNode> {
  const { found, name, title, looksLikeDatabase, spec } = part;
  const node = orUnstarted(await opener.open(spec, found), found, context);
  // For Duplicity, a wrong key is only detected when the chain is restored.
  const isLocked =
    'repository' in FORMATS[spec.engine] && node.state === 'opened' && firstFailed(node.levels)?.fault === 'wrong-key';
  return isLocked
    ? { ...closedPart(found, hasOwnKey(), title), name }
    : { found, name, title, looksLikeDatabase, cipher: spec.cipher?.answer, node };
}

/**
 * Returns no parts if the file turns out not to be a backup, and several for a repository with several backup series.
 */
async function identifyPart(
  found: FoundPart,
  opener: Pick<PartOpener, 'depth' | 'opened'>,
  context: BackupContext,
  stream: StreamedPart | undefined,
): Promise<(IdentifiedPart | PartNode)[]> {
  if (found.layout?.isLocked === true) {
    const { name } = found.layout.application;
    const why = `${name} encrypted this part in its own format. To test it, download an unencrypted backup from ${name}.`;
    return [closedPart(found, unknown('unsupported', why), 'Encrypted archive')];
  }
  // The backup's key is also tried on its parts.
  const secret = context.passwordSecret ?? BACKUP_SECRET;
  const kind = stream?.kind ?? (await identifyRestorePoint(found, THIS_LAPTOP, context, secret));
  const { engine, title, layers, cipher } = kind;
  if (!isReported(found, kind)) return [];
  if (opener.depth >= DEEPEST)
    return [closedPart(found, unknown('too-deep', `Blackstart opens at most ${DEEPEST} levels of nested archives.`))];
  if (opener.opened.count >= MAX_PARTS)
    return [closedPart(found, unknown('too-many', `Blackstart opens at most ${MAX_PARTS} parts per backup.`))];
  if (engine === null || FORMATS[engine].content.isNumerous !== true) opener.opened.count += 1;
  if (kind.needs !== undefined) return [closedPart(found, hasOwnKey(), title)];
  if (engine === null)
    return [withoutFormat(found, await checkUnopened(kind, found, { place: THIS_LAPTOP, context, isPart: true }))];
  const format = FORMATS[engine];
  const source = { at: found.at };
  const specs: BackupSpec[] | CheckVerdict =
    'repository' in format
      ? await specsOfRepository({ source, engine, format, marks: found.folder?.marks ?? [] }, context, secret)
      : [
          {
            ...specFor(source, engine),
            level: 'restored',
            cipher: cipher && { secret, answer: cipher },
            stored: stream?.stored,
          },
        ];
  const looksLikeDatabase = format.content.isFiles !== true;
  if (!Array.isArray(specs)) return [closedPart(found, specs, title, looksLikeDatabase)];
  return specs.map((spec) => {
    const name = toDisplayName(specs.length === 1 ? found.name : `${found.name} (${spec.stanza ?? ''})`);
    return { found, name, title, looksLikeDatabase, spec, layers, cipher };
  });
}

/** A text file or deeply nested file is not a part by name alone. Its content must show a known format or a fault. */
function isReported(found: FoundPart, { engine, advice, needs, fault }: IdentifiedBackup): boolean {
  const { name, role, named, layout, sniffed, share } = found;
  if (engine !== null || advice !== undefined || needs !== undefined || layout !== undefined) return true;
  if (fault !== undefined) return named !== null;
  const isOfJob = share > MAX_SHARE || BACKUP_WORD.test(name) || isDated(name);
  return role === 'main' && named !== null && (sniffed !== 'text' || isOfJob);
}

/** Applications write their parts in known formats, so an unrecognised part is corrupt. */
function withoutFormat(found: FoundPart, kind: IdentifiedBackup): PartNode {
  const isOdd = found.layout !== undefined && kind.advice === undefined;
  const fault =
    kind.fault ?? (isOdd ? faultCorrupt('the file is corrupt: its header is invalid for this file type') : undefined);
  return closedPart(
    found,
    resultOfUnopened({ ...kind, fault }, { ...found, name: null }),
    found.size === 0 ? 'Empty file' : kind.title,
    kind.isDatabase,
  );
}

function closedPart(found: FoundPart, why: CheckVerdict, title = 'Not opened', isDatabase = false): PartNode {
  const looksLikeDatabase = isDatabase || found.named === 'dump' || found.named === 'database';
  return { found, name: toDisplayName(found.name), title, looksLikeDatabase, node: closedNode(why) };
}

// Describes a copied data directory on which only a rehearsal can start a server.

/** Returns true if the part is a data directory, and the tested system has stored a server for it. */
function isDirectoryOfSystem({ folder }: FoundPart, { productionImages }: BackupContext): boolean {
  const wanted: DatabaseId | undefined =
    folder?.engine === 'postgres-files' ? 'postgres' : folder?.unopened?.directory?.engine;
  return wanted !== undefined && productionImages?.().some(({ engine }) => engine === wanted) === true;
}

/** Of an append-only directory, only the base is found as a part. The server reads the rest when it starts. */
function isRedisLog({ name }: FoundPart, files: RestoredFiles, { productionImages }: BackupContext): boolean {
  const manifest = name.replace(/\.\d+\.base\.rdb$/u, '.manifest');
  if (manifest === name || findFile(files.list, manifest) === undefined) return false;
  return productionImages?.().some(({ engine }) => engine === 'redis') === true;
}

/** Only needs the listing. Returns null for any other part. */
function describeDirectory(found: FoundPart, files: RestoredFiles, context: BackupContext): BackupNode | null {
  if (isRedisLog(found, files, context)) return unstarted(undefined);
  const { directory, advice = '' } = found.folder?.unopened ?? {};
  if (directory === undefined) return null;
  const prefix = found.name === '.' ? '' : `${found.name}/`;
  const inside = filesWithPrefix(files.list, prefix);
  const evidence = directory.findUnclean(new Map(inside.map(({ name, size }) => [name.slice(prefix.length), size])));
  const warning = evidence === null ? undefined : warnOfLiveCopy(evidence, directory.dumpCommand);
  if (isDirectoryOfSystem(found, context)) return unstarted(warning);
  return { state: 'not-opened', reason: 'unsupported', message: [warning ?? [], advice].flat().join('. '), facts: {} };
}

/** PostgreSQL is started in the restore test, unless this laptop lacks something for that. */
function orUnstarted(node: BackupNode, found: FoundPart, context: BackupContext): BackupNode {
  if (node.state !== 'opened' || node.interruption?.outcome !== 'unknown' || node.levels.listed?.ok !== true)
    return node;
  const isPlain = found.folder?.marks.some((mark) => mark.endsWith('/pg_control')) === true;
  const needsWal = context.unusedWal !== undefined;
  if (!isPlain || needsWal || context.signal.aborted || !isDirectoryOfSystem(found, context)) return node;
  return unstarted(node.facts.is_live_copy === true ? LIVE_POSTGRES_COPY : undefined);
}

function unstarted(warning: string | undefined): OpenedNode {
  return {
    state: 'opened',
    engine: 'folder',
    label: 'Its backup',
    wanted: 'restored',
    levels: {
      listed: { ...levelVerified('listing', 'a data directory'), warning, ms: 0 },
      restored: { ...levelUnverified('restore', 'not started'), warning: NOT_LOADED.directory, ms: 0 },
    },
    facts: { not_loaded: true, not_started: true, databases_not_restored: 1 },
    timing: null,
    remarks: [],
    seriesWarnings: [],
    interruption: null,
    content: null,
  };
}
