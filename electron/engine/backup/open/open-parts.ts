/** What a layer gives is recognised again, and proven by the same code. */
import type { BackupProof } from '../../../contract/prove.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { findingOf } from '../core/guard-probe.ts';
import type { BackupContext } from '../core/context.ts';
import type { FoundLayout } from '../applications/find-layouts.ts';
import { forPeople } from '../contents/count-tables.ts';
import { type IdentifiedCopy, identifyCopy, resultOfUnopened } from '../copies/identify-copy.ts';
import { faultDamaged } from '../core/fault.ts';
import { FORMATS } from '../formats/formats.ts';
import { BACKUP_SECRET, specFor, type BackupSpec } from '../core/spec.ts';
import { THIS_LAPTOP } from '../copies/this-laptop.ts';
import { findParts, type FoundPart } from '../parts/find-parts.ts';
import type { OpenedPart } from '../judge/judge-parts.ts';
import { checksOfRepository, hasOwnKey } from './open-repository.ts';
import type { RestoredFiles } from '../core/restored-files.ts';
import { unknown } from '../core/outcome.ts';

/** Archives in archives, counted from the copy itself. */
export const DEEPEST = 6;
/** Of one proof, at any depth. */
const MOST_PARTS = 100;

export interface PartOpener {
  /** Of the backup that holds the parts: 1 for the copy itself. */
  depth: number;
  /** How many parts this proof has opened so far. */
  opened: { count: number };
  /** What opened the backup is tried on its parts too. */
  secret: string | undefined;
  prove(
    spec: BackupSpec,
    part: FoundPart,
  ): Promise<ProbeResult & Pick<OpenedPart, 'amount' | 'parts' | 'hasRows'> & Pick<BackupProof, 'tables'>>;
}

/** One after the other, so that the disk needs room for one of them only. */
export async function openParts(
  files: RestoredFiles,
  layouts: readonly FoundLayout[],
  opener: PartOpener,
  context: BackupContext,
): Promise<OpenedPart[]> {
  const opened: OpenedPart[] = [];
  for (const found of await findParts(files, layouts)) {
    const parts = await openPart(found, opener, context).catch((thrown: unknown) =>
      notOpened(found, findingOf(thrown, context.signal)),
    );
    context.signal.throwIfAborted();
    opened.push(...[parts ?? []].flat().map((part) => ({ ...part, name: context.redactor.text(part.name) })));
  }
  return opened;
}

/** @returns null for a file that is no backup after all, and several for a repository with several backups */
async function openPart(
  found: FoundPart,
  opener: PartOpener,
  context: BackupContext,
): Promise<OpenedPart | OpenedPart[] | null> {
  if (found.layout?.isLocked === true) {
    const { name } = found.layout.application;
    const why = `${name} has encrypted it in its own way. To prove it, download the backup from ${name} without encryption.`;
    return notOpened(found, unknown('unsupported', why), 'Encrypted archive');
  }
  const { secret = BACKUP_SECRET } = opener;
  const kind = await identifyCopy(found, THIS_LAPTOP, context, secret);
  const { engine, title, cipher } = kind;
  if (!isReported(found, kind)) return null;
  if (opener.depth >= DEEPEST)
    return notOpened(found, unknown('too-deep', `Blackstart opens at most ${DEEPEST} archives inside each other.`));
  if (opener.opened.count >= MOST_PARTS)
    return notOpened(found, unknown('too-many', `Blackstart opens at most ${MOST_PARTS} parts of one backup.`));
  if (engine === null || FORMATS[engine].content.isNumerous !== true) opener.opened.count += 1;
  if (kind.needs !== undefined) return notOpened(found, hasOwnKey(), title);
  if (engine === null) return withoutFormat(found, kind);
  const format = FORMATS[engine];
  const source = { at: found.at };
  const specs: BackupSpec[] | ProbeResult =
    'repository' in format
      ? await checksOfRepository({ source, engine, format, marks: found.folder?.marks ?? [] }, context, secret)
      : [{ ...specFor(source, engine), level: 'restored', cipher: cipher && { secret, answer: cipher } }];
  if (!Array.isArray(specs)) return notOpened(found, specs, title, format.content.isFiles !== true);
  const parts: OpenedPart[] = [];
  for (const spec of specs) {
    const name = specs.length === 1 ? found.name : `${found.name} (${spec.stanza ?? ''})`;
    const part = await provePart(spec, { found, name: forPeople(name), title }, opener);
    // Duplicity shows only in its restore that the key is not its own.
    const isLocked = 'repository' in format && part.result.evidence['fault'] === 'wrong-key';
    parts.push(isLocked ? notOpened(found, hasOwnKey(), title) : part);
  }
  return parts;
}

/** Far from the top, a name alone makes no part: the bytes must show a format or a fault. */
function isReported({ isOwn, named, layout }: FoundPart, { engine, advice, needs, fault }: IdentifiedCopy): boolean {
  const isKnown = engine !== null || advice !== undefined || needs !== undefined;
  return isKnown || layout !== undefined || (isOwn ? named !== null : fault !== undefined);
}

/** An application writes its own parts in a format that is known, so one of no format is damaged. */
function withoutFormat(found: FoundPart, kind: IdentifiedCopy): OpenedPart {
  const isOdd = found.layout !== undefined && kind.advice === undefined;
  const fault =
    kind.fault ?? (isOdd ? faultDamaged('it is damaged: it does not begin as such a file does') : undefined);
  return notOpened(found, resultOfUnopened({ ...kind, fault }, { ...found, name: null }), kind.title, kind.isDatabase);
}

async function provePart(
  spec: BackupSpec,
  { found, name, title }: Pick<OpenedPart, 'found' | 'name' | 'title'>,
  opener: PartOpener,
): Promise<OpenedPart> {
  const { amount, parts, tables, hasRows, ...result } = await opener.prove(spec, found);
  const { content } = FORMATS[spec.engine];
  return {
    found,
    name,
    title,
    engine: spec.engine,
    content,
    isDatabase: content.isFiles !== true || Number(result.evidence['databases_not_restored'] ?? 0) > 0,
    result,
    amount,
    hasRows,
    parts,
    tables: tables.map((table) => ({
      ...table,
      part: table.part === undefined ? name : `${name}/${table.part}`,
      units: table.units ?? content.units,
    })),
  };
}

function notOpened(found: FoundPart, result: ProbeResult, title = 'Not opened', isDatabase = false): OpenedPart {
  return {
    found,
    name: forPeople(found.name),
    title,
    content: null,
    isDatabase: isDatabase || found.named === 'dump' || found.named === 'database',
    result,
    amount: '',
    hasRows: false,
    tables: [],
    parts: [],
  };
}
