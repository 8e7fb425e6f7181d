/**
 * First action of a `restore` step: selects a restore point and stages it, like the `restore` command. The target is
 * not modified.
 */
import { isAbsolute } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import type { DatedCopy, RecognisedBackup } from '../../../../contract/prove.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { formatUtcDateTime } from '../../../../contract/wording.ts';
import { parseCapturedValue } from '../../../base/assertion/capture.ts';
import { verdictFromError } from '../../core/finding-of.ts';
import type { BackupContext } from '../../core/context.ts';
import { backupFailed } from '../../core/fault.ts';
import { gaveNoCopy, type NamedBackup, NO_SOURCE, recogniseNamed, sourcesOf } from '../../recognise/recognise-named.ts';
import type { PreparedInput } from '../prepared-input.ts';
import { stageCopy } from './stage-copy.ts';
import { unknown, type Verdict } from '../../core/outcome.ts';

/**
 * The files are staged in `context.scratchDir`, which the caller must remove.
 * @param asked the request, with its parameters resolved
 * @param isFirstDown whether a service that `at` depends on is down
 * @returns a verdict with the reason if nothing can be restored
 */
export async function stageForStep(
  asked: StageRequest,
  isFirstDown: boolean,
  given: BackupContext,
): Promise<PreparedInput | Verdict> {
  const context = { ...given, hidesData: true, passwordSecret: asked.backup.cipher?.secret };
  const request = isFirstDown ? asked : await withNameForPath(asked, context);
  const before = request.before === '' ? { text: null } : parseCapturedValue(request.before, 'datetime');
  if ('problem' in before) return unknown('refused', `The field before is invalid: ${before.problem}`);
  const stageAt = (source: NamedBackup): Promise<PreparedInput | Verdict> =>
    stageSource({ ...request, backup: source }, before.text, context).catch((thrown: unknown) =>
      explain(thrown, context),
    );
  const [source, other] = sourcesOf(
    isPath(request.copy) ? { ...request.backup, at: request.copy ?? '', or_at: undefined } : request.backup,
  );
  if (source === undefined) return NO_SOURCE;
  const first =
    isFirstDown && other !== undefined
      ? unknown('unreachable', `${source.at} is marked as down.`)
      : await stageAt(source);
  if (other === undefined || !('outcome' in first) || !gaveNoCopy(first)) return first;
  const second = await stageAt(other);
  if ('outcome' in second) return { ...second, summary: `${first.summary} At ${other.at}: ${second.summary}` };
  return { ...second, notes: [`${first.summary} Using the backup at ${other.at} instead.`, ...second.notes] };
}

/** Returns when the backup that `stageForStep` would select was made, without reading it. */
export async function findRestorePointTime(
  asked: StageRequest,
  isFirstDown: boolean,
  given: BackupContext,
): Promise<number | Verdict> {
  const context = { ...given, hidesData: true, passwordSecret: asked.backup.cipher?.secret };
  const before = asked.before === '' ? { text: null } : parseCapturedValue(asked.before, 'datetime');
  if ('problem' in before) return unknown('refused', `The field before is invalid: ${before.problem}`);
  const sources = sourcesOf(
    isPath(asked.copy) ? { ...asked.backup, at: asked.copy ?? '', or_at: undefined } : asked.backup,
  );
  let verdict = NO_SOURCE;
  for (const source of sources.slice(isFirstDown && sources.length > 1 ? 1 : 0)) {
    const backup = await recogniseNamed(source, context).catch((thrown: unknown) => explain(thrown, context));
    const time = ('outcome' in backup ? [] : backup.copies)
      .filter((copy) => isMeant(copy, asked))
      .map(({ made_at }) => Date.parse(made_at))
      .find((madeAt) => before.text === null || madeAt < Date.parse(before.text));
    if (time !== undefined) return time;
    verdict =
      'outcome' in backup
        ? backup
        : unknown('refused', `There is no restore point ${asked.copy || `before ${asked.before}`}.`);
  }
  return verdict;
}

/** A slash alone does not indicate a path, because the name of a backup in a dated folder also contains one. */
const isPath = (copy = ''): boolean => isAbsolute(copy) || /^\.\.?[/\\]|:\/\//u.test(copy);

/** Converts the path of a backup in this series to its name, so that the step can tell whether it is the latest. */
async function withNameForPath(request: StageRequest, context: BackupContext): Promise<StageRequest> {
  const [source] = sourcesOf(request.backup);
  if (source === undefined || !isPath(request.copy)) return request;
  const backup = await recogniseNamed(source, context);
  const found = 'outcome' in backup ? undefined : backup.copies.find(({ at }) => at === request.copy);
  return found === undefined ? request : { ...request, copy: found.name };
}

/** restic snapshots are named by their short ID. */
function isMeant({ name }: DatedCopy, { copy = '' }: StageRequest): boolean {
  return (
    ['', 'latest', name].includes(copy) || isPath(copy) || (/^[\da-f]{8,64}$/u.test(copy) && copy.slice(0, 8) === name)
  );
}

/** Replaces the hint of an error, because the original refers to command-line options. */
function explain(thrown: unknown, { signal }: BackupContext): Verdict {
  if (!(thrown instanceof EngineError) || !['usage', 'not-found'].includes(thrown.code))
    return verdictFromError(thrown, signal);
  return unknown(
    'refused',
    `${thrown.message} Set the field only or database in the system file to select what to restore.`,
  );
}

async function stageSource(
  request: StageRequest,
  before: string | null,
  context: BackupContext,
): Promise<PreparedInput | Verdict> {
  const backup = await recogniseNamed(request.backup, context);
  if ('outcome' in backup) return backup;
  const isEarly = (time: string | undefined): boolean => before === null || Date.parse(time ?? '') < Date.parse(before);
  const named = backup.copies.filter((copy) => isMeant(copy, request));
  if (named.length === 0)
    return unknown('refused', `The backup ${request.name} has no restore point ${request.copy ?? ''}.`);
  for (const copy of named.filter(({ made_at }) => isEarly(made_at))) {
    const input = await stageCopy({ order: demandsOn(copy, backup, request), backup, copy }, context);
    // A full read may reveal that the backup is more recent than its name suggests.
    if ('outcome' in input || isEarly(input.facts.made_at)) return input;
  }
  if (!['', 'latest'].includes(request.copy ?? ''))
    return unknown(
      'refused',
      `The restore point ${request.copy ?? ''} was not created before ${formatUtcDateTime(before ?? '')}. Select another restore point.`,
    );
  const oldest = formatUtcDateTime(backup.copies.at(-1)?.made_at ?? '');
  return backupFailed(
    'missing',
    `No restore point was created before ${formatUtcDateTime(before ?? '')}. The oldest is from ${oldest}.`,
    {},
  );
}

/** `rows` and `holds` only apply to the latest backup. An older one may predate a table or file. */
function demandsOn(copy: DatedCopy, { copies }: RecognisedBackup, request: StageRequest): StageRequest {
  return copy === copies[0] ? request : { ...request, backup: { ...request.backup, rows: [], holds: [] } };
}
