/** Selects the nested backups that a restore must open. */
import { EngineError } from '../../../contract/errors.ts';
import { findLayouts } from '../../detection/applications/find-layouts.ts';
import { FILES } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { concatenate, namesOfFiles } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { unknown } from '../../backups/core/outcome.ts';
import { isAvailable, type RestoredFiles } from '../../backups/core/restored-files.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { matchesPath, pathPattern, tableAskedOf } from '../../backups/names/selection.ts';
import { type IdentifiedPart, identifyParts } from '../open/open-parts.ts';
import { closedNode, type PartNode } from '../read/node.ts';
import { type FoundPart, isEssential, isSuperseded } from '../../detection/parts/find-parts.ts';
import { type Level, partOf } from '../plan/opened-path.ts';
import { type BackupRestoreRequest, takes } from './staged.ts';
import { preferApplication, preferDatabase, selectNamed } from '../../detection/parts/select-parts.ts';

/** Has `node` if it cannot be opened. */
export type InnerBackup = IdentifiedPart | PartNode;

const REPOSITORY =
  'This part is a repository and was not opened. Restore it to a folder, then restore from that folder.';

/** @param way path to the backup that contains the parts */
export async function listParts(
  files: RestoredFiles,
  way: readonly Level[],
  request: BackupRestoreRequest,
  context: BackupContext,
): Promise<InnerBackup[]> {
  const parts: InnerBackup[] = [];
  const above = way.length > 1 ? `${partOf(way)}/` : '';
  const isFiles = restoresFiles(files, above, request);
  // The command's exit status covers every dump among the files, but a step must also work on a full laptop.
  const isOptional = isFiles && request.step !== undefined;
  const select = isFiles ? selectRestored : selectCandidates;
  const mayRead = (name: string): boolean => !isOptional || isAvailable(files, name);
  const layouts = await findLayouts(files, way.at(-1)?.name ?? '', context.signal, mayRead);
  const selectNeeded = (found: readonly FoundPart[]): FoundPart[] => select(found, above, request);
  // Only a few of the parts will be opened, so the part limit does not apply.
  const limits = { depth: way.length, opened: { count: -Infinity }, selectNeeded, isOptional };
  for await (const part of identifyParts(files, layouts, limits, context)) {
    const { found, name, title, looksLikeDatabase } = part;
    if ('spec' in part && !('repository' in FORMATS[part.spec.engine])) parts.push(part);
    else if (isEssential(found)) {
      const node = 'node' in part ? part.node : closedNode(unknown('unsupported', REPOSITORY));
      parts.push({ found, name, title, looksLikeDatabase, node });
    }
  }
  return parts;
}

/** Parts are only searched if no file or folder matches. */
function restoresFiles(files: RestoredFiles, above: string, { target, only }: BackupRestoreRequest): boolean {
  if (target.kind !== 'folder') return false;
  if (only === null) return true;
  const pattern = pathPattern(only);
  return Iterator.from(concatenate(files.folders(), namesOfFiles(files.list))).some((name) =>
    pattern.test(above + name),
  );
}

/** Whether a part that is restored as a file must be intact. It can be corrupt even if the enclosing archive is not. */
export function needsCheck(found: FoundPart, above: string, { only, step }: BackupRestoreRequest): boolean {
  const isWanted = (name: string): boolean => only === null || matchesPath(only, above + name);
  // As in a restore test, an older dump does not make a step fail if the latest is restored with it.
  const isSpare = step !== undefined && isSuperseded(found) && isWanted(found.series);
  return isEssential(found) && isWanted(found.name) && !isSpare;
}

function selectRestored(all: readonly FoundPart[], above: string, request: BackupRestoreRequest): FoundPart[] {
  return all.filter((found) => needsCheck(found, above, request));
}

/** Returns the parts that `chooseParts` can select. */
function selectCandidates(all: readonly FoundPart[], above: string, { only }: BackupRestoreRequest): FoundPart[] {
  const parts = all.map((found) => ({ found, name: found.name }));
  return (selectNamed(parts, above, only) ?? parts).map(({ found }) => found);
}

export const contentOf = (part: InnerBackup) => ('spec' in part ? FORMATS[part.spec.engine].content : null);

/** Returns true if `--only` selects this whole dump rather than a table in it. */
export const isWholePart = ({ only }: BackupRestoreRequest, part: string): boolean =>
  only !== null && part !== '' && matchesPath(only, part);

/**
 * @param above path of the enclosing backup, with a trailing slash
 * @returns the databases, then the archives, which are opened only if no database matched
 */
export function chooseParts(
  all: readonly InnerBackup[],
  above: string,
  request: BackupRestoreRequest,
): InnerBackup[][] {
  const { only, database } = request;
  const parts = selectNamed(all, above, only) ?? all;
  const isWhole = only === null || parts.some(({ found }) => isWholePart(request, `${above}${found.name}`));
  const fitting = parts.filter((part) => {
    const content = contentOf(part);
    if (content === null || !takes(request, content)) return false;
    return isWhole || tableAskedOf(only, `${above}${part.found.name}`) !== null;
  });
  const likely = preferDatabase(fitting, database);
  const databases = isWhole ? preferApplication(likely) : likely;
  if (isWhole && databases.length > 1) throw severalDatabases(databases.map(({ name }) => `${above}${name}`));
  const closed = parts.filter((part) => 'node' in part);
  // A file that a person asks for may only be in an older archive.
  const isSearch = request.step === undefined && request.target.kind === 'folder';
  return [[...databases, ...closed], (isSearch ? all : parts).filter((part) => contentOf(part) === FILES)];
}

/** @param table a table that exists in all of them */
export function severalDatabases(parts: readonly string[], table: string | null = null): EngineError {
  const names = parts.map(toDisplayName);
  return new EngineError('usage', `Several databases in the backup match: ${listSome(names)}.`, {
    hint: `Select one by its path, for example --only ${names[0] ?? ''}${table === null ? '' : `/${table}`}.`,
  });
}
