/** A runbook's check is written for the newest copy. Here it is put to any copy, as on the day when that was made. */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { BackupEngine } from '../../../contract/check.ts';
import type { BackupProof, DatedCopy } from '../../../contract/prove.ts';
import type { ProofRequest } from '../../proof/prove/proofs.ts';
import { coversBackup, findOwnBackup, type OwnBackup } from './own-backups.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import { withRunbookSecrets } from '../data-folder/run-readiness-checks.ts';
import { SQLITE } from '../../backup/contents/sql-dialects.ts';
import { isRecognisedByContent, sourcesOf } from '../../backup/recognise/recognise-named.ts';
import { FORMATS } from '../../backup/formats/formats.ts';
import { isProven } from '../../../contract/nightly.ts';
import { isFailedBackup } from '../../../contract/failed-backup.ts';

const LOWERED = ' (for the newest copy; this older one needs only 1)';

/** What the search and the auditor's pick take. `runbook` is its id or path; default the one that checks this backup. */
export type CopiesRequest = Pick<
  ProofRequest,
  | 'backup'
  | 'passphrase'
  | 'by'
  | 'fullSize'
  | 'onProgress'
  | 'signal'
  | 'against'
  | 'onCounted'
  | 'onInventory'
  | 'isBesideData'
> & {
  runbook?: string | undefined;
};

/** With the checks of its runbook, if it has one: a second try must not pass by asking less. */
export async function proveWithKeptChecks(
  folder: DataFolder,
  request: CopiesRequest,
  name: string | undefined,
): Promise<BackupProof> {
  const { copies } = request.backup;
  const own = findOwnBackup(folder, request.backup, undefined);
  const copy = copies.find((one) => name === undefined || one.name === name);
  if (own === null || copy === undefined) return folder.proofs.prove({ ...request, copy: name });
  const { max_age, rpo, sha256 } = own.check;
  const isNewest = name === undefined && !isSingledOut(own, request.backup);
  const check = isNewest ? { max_age, rpo, sha256 } : {};
  const choice = { by: isNewest ? 'newest' : 'person', among: copies.length } as const;
  const proof = await withRunbookSecrets(folder, own.runbook, (secrets) =>
    proveCopy(folder, own, { ...request, copy, choice, check, secrets }, 'lowered'),
  );
  if (copy === copies[0] && !isSingledOut(own, request.backup)) updateCheck(folder, own, proof, isNewest);
  return proof;
}

/** The check must not go on passing after the latest backup has failed, nor stay failed after a complete test has passed. */
function updateCheck(
  { readiness }: DataFolder,
  { runbook, check }: OwnBackup,
  proof: BackupProof,
  isComplete: boolean,
): void {
  const hasFailed = readiness.view(runbook).checks.some((one) => one.id === check.id && isFailedBackup(one));
  if (proof.outcome === 'fail' || (hasFailed && isComplete && isProven(proof.outcome)))
    readiness.recordProof(runbook, check.id, proof);
}

/** One file of the runbook's series was named, so nothing says that it is the newest. */
function isSingledOut({ check }: OwnBackup, { source, copies }: CopiesRequest['backup']): boolean {
  return copies.length === 1 && copies[0]?.at === source.at && check.at !== source.at;
}

/** @param minimums `lowered`: an older copy may have fewer rows than today's checks ask for, but not none */
export function proveCopy(
  folder: DataFolder,
  own: OwnBackup | null,
  request: ProofRequest & { copy: DatedCopy },
  minimums: 'same' | 'lowered',
): Promise<BackupProof> {
  if (own === null) return folder.proofs.prove(request);
  const { backup, copy, secrets } = request;
  const engine = own.check.engine ?? backup.engine;
  const { assert = [], key, cipher, sums, restore, database, full_size: fullSize } = own.check;
  const isNewest = copy === backup.copies[0] && !isSingledOut(own, backup);
  const dated = engine === null ? assert : assert.map((one) => withClockAt(one, engine, copy.made_at));
  const isLowered = minimums === 'lowered' && !isNewest;
  const asked = isLowered ? dated.map(lowerMinimum) : dated;
  const secret = cipher && secrets?.get(cipher.secret);
  // Where the check does not say how the backup is encrypted, the copy does.
  const isByContent = isRecognisedByContent(own.check);
  return folder.proofs.prove({
    ...request,
    passphrase: request.passphrase ?? (isByContent ? secret?.bytes() : undefined),
    backup: {
      ...backup,
      engine: backup.engine ?? engine,
      source: { ...backup.source, database: backup.source.database ?? database },
    },
    runbook: own.runbook.front.id,
    assert: asked,
    laterChecks: isLowered ? findLaterChecks(asked, dated, own, copy, folder.proofs.list()) : [],
    key,
    fullSize: request.fullSize ?? fullSize,
    isTimed: own.runbook.front.targets?.rto !== undefined,
    // Without the age of the copy, its digest and a point in time: they describe the newest.
    check: {
      ...request.check,
      sums,
      ...demandsOf(own, copy, isLowered),
      cipher: secret == null || isByContent ? undefined : cipher,
      restore: restore && { config: restore.config },
    },
  });
}

/** `rows` and `holds`. A copy from before the runbook's review may be older than a table or a file. */
function demandsOf({ check, runbook }: OwnBackup, copy: DatedCopy, isLowered: boolean): ProofRequest['check'] {
  const { rows, holds, only } = sourcesOf(check)[0] ?? check;
  if (!isLowered) return { rows, holds, only };
  if (copy.made_at.slice(0, 10) <= runbook.front.reviewed) return {};
  return { rows: rows?.map(({ table, min }) => ({ table, min: Math.min(1, Number(min)) })), holds, only };
}

/** A review moves the runbook's date, so a check that this copy or an older one has passed does not count as later. */
function findLaterChecks(
  asked: readonly QueryAssertion[],
  beforeLowering: readonly QueryAssertion[],
  own: OwnBackup,
  copy: DatedCopy,
  proofs: readonly BackupProof[],
): QueryAssertion[] {
  const made = new Date(copy.made_at);
  if (made.toISOString().slice(0, 10) > own.runbook.front.reviewed) return [];
  const passed = proofs
    .filter((proof) => Date.parse(proof.copy.made_at) <= made.getTime() && coversBackup(own, proof.backup, proof.copy))
    .flatMap(({ checks }) => checks.filter(({ ok }) => ok).map(({ title }) => title));
  const hasPassed = (one: QueryAssertion | undefined): boolean =>
    one !== undefined && passed.includes(one.title ?? one.query);
  return asked.filter((one, index) => !hasPassed(one) && !hasPassed(beforeLowering[index]));
}

/** Quoted text is matched too, so that it is passed over as a whole. */
const CLOCK =
  /'(?:[^']|'')*'|"[^"]*"|\b(?:(?:now|sysdate|curdate)\(\d?\)|(?:current_timestamp|localtimestamp|utc_timestamp|current_date)\b(?:\(\d?\))?)/giu;
const SECONDS_NOW = /\b(unix_timestamp|unixepoch)\(\)/giu;

export function withClockAt(assertion: QueryAssertion, engine: BackupEngine, instant: string): QueryAssertion {
  // `max_age` counts from the copy by itself.
  if (FORMATS[engine].content.dialect === undefined || assertion.max_age !== undefined) return assertion;
  const isSqlite = FORMATS[engine].content.dialect === SQLITE;
  const time = new Date(instant).toISOString().slice(0, 19).replace('T', ' ');
  const literal = (type: string, text: string): string => (isSqlite ? `'${text}'` : `(${type} '${text}')`);
  const query = assertion.query.replace(SECONDS_NOW, '$1(now())').replace(CLOCK, (found) => {
    if (/^['"]/u.test(found)) return isSqlite && found.toLowerCase() === "'now'" ? `'${time}'` : found;
    return /^(?:curdate|current_date)/iu.test(found) ? literal('DATE', time.slice(0, 10)) : literal('TIMESTAMP', time);
  });
  return { ...assertion, query };
}

function lowerMinimum(assertion: QueryAssertion): QueryAssertion {
  const { query, title = query, number } = assertion;
  if ((number?.min ?? 0) <= 1 || !/\bcount\b/iu.test(query)) return assertion;
  return { ...assertion, title: `${title}${LOWERED}`, number: { ...number, min: 1 } };
}
