/** Which of the backups inside a backup a restore has to open. */
import { EngineError } from '../../../contract/errors.ts';
import { findingOf } from '../core/finding-of.ts';
import type { BackupContext } from '../core/context.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { FILES } from '../contents/content.ts';
import { forPeople } from '../contents/count-tables.ts';
import { listSome } from '../contents/list-some.ts';
import { identifyCopy, resultOfUnopened } from '../copies/identify-copy.ts';
import { FORMATS } from '../formats/formats.ts';
import { findParts, type FoundPart } from '../parts/find-parts.ts';
import { DEEPEST } from '../open/open-parts.ts';
import { BACKUP_SECRET, type BackupSpec } from '../core/spec.ts';
import { THIS_LAPTOP } from '../copies/this-laptop.ts';
import { matchesPath, tableAskedOf } from '../names/selection.ts';
import type { Level, RestoreOrder } from './staged.ts';
import { findLayouts } from '../applications/find-layouts.ts';
import { hasServersOwnName } from '../contents/servers-own.ts';
import { unknown, type Verdict } from '../core/outcome.ts';

/** With `finding` if it cannot be opened. */
export type InnerBackup = Pick<FoundPart, 'name' | 'isOwn'> &
  ({ spec: BackupSpec; level: Level } | { finding: Verdict });

/** @param way to the backup that holds them */
export async function identifyParts(
  files: RestoredFiles,
  way: readonly Level[],
  context: BackupContext,
): Promise<InnerBackup[]> {
  const parts: InnerBackup[] = [];
  const layouts = await findLayouts(files, way.at(-1)?.name ?? '', context.signal);
  for (const found of way.length >= DEEPEST ? [] : await findParts(files, layouts)) {
    const { name, isOwn } = found;
    const part = await identifyPart(found, context).catch((thrown: unknown) => ({
      finding: findingOf(thrown, context.signal),
    }));
    context.signal.throwIfAborted();
    if (part !== null && (isOwn || 'spec' in part)) parts.push({ name, isOwn, ...part });
  }
  return parts;
}

async function identifyPart(
  found: FoundPart,
  context: BackupContext,
): Promise<{ spec: BackupSpec; level: Level } | { finding: Verdict } | null> {
  if (found.layout?.isLocked === true)
    return { finding: unknown('unsupported', 'Its application has encrypted it in its own way.') };
  const secret = context.passwordSecret ?? BACKUP_SECRET;
  const kind = await identifyCopy(found, THIS_LAPTOP, context, secret);
  const { engine, layers, cipher } = kind;
  if (kind.needs !== undefined) return { finding: unknown('secret-missing', 'It has a key of its own.') };
  if (engine === null)
    return found.named === null ? null : { finding: resultOfUnopened(kind, { ...found, name: null }) };
  if ('repository' in FORMATS[engine])
    return {
      finding: unknown(
        'unsupported',
        'It is a repository, which was not opened. Once it lies in a folder, restore from there.',
      ),
    };
  return {
    spec: { kind: 'backup', engine, at: found.at, level: 'restored', cipher: cipher && { secret, answer: cipher } },
    level: { engine, name: found.name, isFolder: found.folder !== undefined, layers, cipher, evidence: {} },
  };
}

/** Whether `--only` names this dump, and not a table in it. */
export const isWholePart = ({ only }: RestoreOrder, part: string): boolean =>
  only !== null && part !== '' && matchesPath(only, part);

/**
 * @param above the path of the backup that holds them, with its slash
 * @returns the databases, then the archives, which are opened only if the databases gave nothing
 */
export function chooseParts(all: readonly InnerBackup[], above: string, order: RestoreOrder): InnerBackup[][] {
  const { target, only, database } = order;
  const named = all.filter(({ name }) => isWholePart(order, `${above}${name}`));
  const parts = named.length > 0 ? named : all;
  const contentOf = (part: InnerBackup) => ('level' in part ? FORMATS[part.level.engine].content : null);
  let databases = parts.filter((part) => {
    const dialect = contentOf(part)?.dialect;
    if (dialect === undefined || (target.kind !== 'folder' && target.dialect !== dialect)) return false;
    return only === null || named.length > 0 || tableAskedOf(only, `${above}${part.name}`) !== null;
  });
  const prefer = (isBetter: (part: InnerBackup) => boolean): void => {
    if (databases.some(isBetter)) databases = databases.filter(isBetter);
  };
  if (database !== undefined) prefer(({ name }) => name.includes(database));
  if (only === null || named.length > 0) {
    prefer(({ isOwn }) => isOwn);
    prefer(({ name }) => !hasServersOwnName(name));
    if (databases.length > 1) throw severalDatabases(databases.map(({ name }) => `${above}${name}`));
  }
  const closed = parts.filter((part) => 'finding' in part);
  return [[...databases, ...closed], parts.filter((part) => contentOf(part) === FILES)];
}

/** @param table that each of them has */
export function severalDatabases(parts: readonly string[], table: string | null = null): EngineError {
  const names = parts.map(forPeople);
  return new EngineError('usage', `Several databases of the backup fit: ${listSome(names)}.`, {
    hint: `Add its path, as in --only ${names[0] ?? ''}${table === null ? '' : `/${table}`}, to choose one.`,
  });
}
