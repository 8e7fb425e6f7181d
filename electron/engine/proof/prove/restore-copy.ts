/** One copy goes up the proof levels as the check of a runbook would take it, and is counted while it is restored. */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { BackupEngine } from '../../../contract/check.ts';
import type { BackupProof, CopyChoice, DatedCopy, ProofProgress, RecognisedBackup } from '../../../contract/prove.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';
import { type BackupObserver, type BackupProbe, fail, type ProbeContext, unknown } from '../examine/probe.ts';
import { findingOf, runProbe } from '../readiness/run-probe.ts';
import { forPeople } from '../backup/contents/count-tables.ts';
import { RestoredContent, type RestoredQuestions } from '../backup/contents/examine-restored.ts';
import { findSeries } from '../backup/copies/find-copies.ts';
import { identifyCopy } from '../backup/copies/identify-copy.ts';
import { isSubjectAbsent, warnOfLeftOut } from '../backup/contents/later-checks.ts';
import { withPlace } from '../backup/sources/place.ts';
import { BACKUP_SECRET, type BackupAccess, probeFor } from './proof-context.ts';
import { isRepository } from './recognise-repository.ts';
import { KINDS_READ } from './recognise.ts';
import { trackProgress } from '../backup/track-progress.ts';
import { backupFailed, faultDamaged } from '../backup/fault.ts';

export interface ProofRequest extends BackupAccess, RestoredQuestions {
  backup: RecognisedBackup;
  /** One of `backup.copies`, or its name; default the newest. */
  copy?: DatedCopy | string | undefined;
  choice?: CopyChoice | undefined;
  by: string;
  /** Its secret is among `secrets`. */
  key?: BackupProbe['key'];
  /** Those of `assert` that are newer than the copy. Where it lacks their subject, that is a warning. */
  laterChecks?: readonly QueryAssertion[] | undefined;
  /** More of a runbook's check. Paths in it are absolute. */
  check?: Partial<Pick<BackupProbe, 'max_age' | 'rpo' | 'sums' | 'sha256' | 'restore' | 'cipher'>> | undefined;
  runbook?: string | null | undefined;
  /** Of the production backup, where this is a sample: bytes, or "300GB". */
  fullSize?: number | string | undefined;
  onProgress?: ((progress: ProofProgress) => void) | undefined;
}

type RestoreResult = ProbeResult &
  Pick<BackupProof, 'tables' | 'checks'> & {
    /** That was counted, where the backup names it. */ database: string | undefined;
  };

/** Never throws: what cannot be told is `unknown`. */
export async function restoreCopy(
  request: ProofRequest,
  copy: DatedCopy,
  context: ProbeContext,
): Promise<RestoreResult> {
  const progress = trackProgress(context.clock, request.onProgress);
  const content = new RestoredContent(context, progress);
  const databases: string[] = [];
  const leftOut: QueryAssertion[] = [];
  const observe = (engine: BackupEngine): BackupObserver => ({
    began: progress.begin,
    loading: (table, isDone) => progress.table(forPeople(table), isDone),
    chooseDatabase(names) {
      databases.push(...names);
      return names[0];
    },
    async judge(query, folder) {
      for (const one of request.laterChecks ?? []) if (await isSubjectAbsent(one, query)) leftOut.push(one);
      const questions = { ...request, assert: request.assert?.filter((one) => !leftOut.includes(one)) };
      return content.examine({ engine, query, folder, name: copy.name, madeMs: Date.parse(copy.made_at) }, questions);
    },
  });
  progress.report('looking at the backup');
  const probe = await buildProbe(request, copy, context).catch((thrown: unknown) => findingOf(thrown, context.signal));
  const found =
    'outcome' in probe
      ? probe
      : await runProbe(probe, {
          ...context,
          hidesData: true,
          progress: progress.report,
          observer: observe(probe.engine),
        });
  return {
    ...warnOfLeftOut(describeResult(found, content, databases), leftOut),
    tables: content.tables,
    checks: content.checks,
    database: databases[0],
  };
}

/** An older copy may be of another kind than the newest. @returns a result where there is nothing to restore */
async function buildProbe(
  request: ProofRequest,
  copy: DatedCopy,
  context: ProbeContext,
): Promise<BackupProbe | ProbeResult> {
  const { backup, key, fullSize, check } = request;
  const probeOf = (engine: BackupEngine, at: string, answer: RecognisedBackup['cipher']): BackupProbe => ({
    ...probeFor({ ...backup.source, at }, engine),
    ...check,
    level: key === undefined ? 'restored' : 'key-proven',
    key,
    full_size: typeof fullSize === 'number' ? `${fullSize}B` : fullSize,
    cipher:
      check?.cipher ?? (answer === undefined && engine !== 'restic' ? undefined : { secret: BACKUP_SECRET, answer }),
  });
  if (isRepository(backup.engine))
    return { ...probeOf(backup.engine, backup.pattern, backup.cipher), restore: { ...check?.restore, set: copy.name } };
  const at = copy.at ?? backup.source.at;
  if (check?.cipher !== undefined && backup.engine !== null) return probeOf(backup.engine, at, undefined);
  const kind = await withPlace(backup.source, context, async (place) => {
    const [series] = await findSeries(at, place);
    return series === undefined ? null : identifyCopy(series.newest, place, context);
  });
  if (kind === null) return backupFailed('missing', `There is no backup at ${at}.`, { path: at, level: null });
  if (kind.engine !== null) return probeOf(kind.engine, at, kind.cipher);
  const seen = { path: at, size: copy.size, level: 'seen' };
  if (kind.needs !== undefined && kind.fault === undefined)
    return unknown('secret-missing', `${copy.name} is encrypted, and its ${kind.needs} is missing.`, seen);
  const found =
    kind.fault ??
    (backup.engine === null || kind.advice !== undefined
      ? null
      : faultDamaged('it is damaged: it does not begin as the other copies do'));
  if (found === null)
    return unknown('unsupported', `${copy.name} was not restored. ${kind.advice ?? KINDS_READ}`, seen);
  const { fault, detail } = found;
  return backupFailed(fault, `${copy.name}: ${toSentence(detail)}`, {
    ...seen,
    rungs: [{ level: 'listed', ok: false, by: 'the first bytes', detail }],
  });
}

function describeResult(
  found: ProbeResult,
  { amount, isOnlyRoles, unopened }: RestoredContent,
  databases: readonly string[],
): ProbeResult {
  const [counted = '', ...others] = databases;
  const uncounted =
    others.length === 0
      ? []
      : [
          `Only the database ${counted} was counted; ${others.join(', ')} ${others.length === 1 ? 'was' : 'were'} restored too.`,
        ];
  const evidence = { ...found.evidence, ...(others.length === 0 ? {} : { databases: [...databases] }) };
  if (found.evidence['reason'] === 'cancelled') return { ...found, summary: 'The proof was cancelled.' };
  if (found.outcome === 'unknown') return found;
  if (found.outcome === 'fail') return fail([found.summary, ...uncounted].join(' '), evidence);
  const summary = [found.summary, `${amount} came back.`, ...uncounted].join(' ');
  if (unopened[0] === undefined) return { outcome: isOnlyRoles ? 'warn' : found.outcome, summary, evidence };
  const names = `${unopened[0]}${unopened.length === 1 ? '' : ` and ${unopened.length - 1} more`}`;
  return {
    outcome: 'warn',
    summary: `${summary} No database was restored: ${names} came back only as ${unopened.length === 1 ? 'a file' : 'files'}. Unpack the backup and prove the database too.`,
    evidence: { ...evidence, databases_not_restored: unopened.length },
  };
}
