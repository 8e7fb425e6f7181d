/** Tests the backups at some paths, then adds them as systems or offers to. */
import { EngineError, type ErrorEnvelope, toEnvelope } from '../../contract/errors.ts';
import { EXIT, exitStatusOf, type ExitStatus } from '../../contract/exit-codes.ts';
import { type RestoreTest, type BackupSource, describeSkippedFiles } from '../../contract/restore-test.ts';
import type { KeptRunbook } from '../../contract/proposed-check.ts';
import { openBackup, type OpenedBackup, sourceOf, type SourceOptions } from './open-backup.ts';
import type { KeepOptions } from './keep-options.ts';
import type { Finished } from '../add-system/finish.ts';
import { saveSystems, type VerifiedBackup } from '../add-system/without-source.ts';
import { printPick, readSampleSeed, type SampleOptions } from './repeated-tests.ts';
import { printAmended, printRestoreTest, withProgressLine } from './print-restore-test.ts';
import { writePages } from './write-page.ts';
import type { Session } from '../session.ts';
import { offerTemplates } from '../templates.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { isVerified } from '../../contract/nightly.ts';
import {
  otherSources,
  testBackup,
  type BackupTestRequest,
} from '../../engine/features/test-and-restore/test-backup.ts';
import { VerifiedSystem } from '../../engine/checks/restore-test/verified-system.ts';
import { hasSystemDumpName, mayBeEmpty } from '../../engine/backups/contents/system-dumps.ts';
import { findAlarm } from '../../contract/comparison.ts';
import { describeNearest } from '../../engine/detection/recognise/select-for-time.ts';
import { withHostKeys } from '../add-system/ask-host-keys.ts';
import { contextOf } from '../add-system/context.ts';

export interface ProveOptions extends SourceOptions, KeepOptions, SampleOptions {
  restorePoint?: string;
  time?: string | undefined;
  fullSize?: string;
  report?: string;
  /** For `system add`, whose exit status also depends on the system's verdict. */
  judgesSystem?: true;
}

interface Results {
  proofs: RestoreTest[];
  runbooks: KeptRunbook[];
  /** Backups whose restore test could not start. */
  errors: { path: string; error: ErrorEnvelope }[];
  /** Backups that were verified, but whose runbook could not be saved. */
  unsaved: Results['errors'];
  finished?: Finished | undefined;
}

/** Tests every backup found at the given paths. A backup that cannot be opened does not stop the remaining tests. */
export async function testPaths(
  session: Session,
  paths: readonly string[],
  options: ProveOptions,
  signal: AbortSignal,
): Promise<ExitStatus> {
  const results: Results = { proofs: [], runbooks: [], errors: [], unsaved: [] };
  const sources = paths.map((path) => sourceOf(session, path, options));
  const typed: Uint8Array[] = [];
  const proven: VerifiedBackup[] = [];
  const system = new VerifiedSystem();
  const deferred = new Map<BackupSource, number>();
  session.writer();
  try {
    for (const source of inTestOrder(sources, deferred)) {
      try {
        signal.throwIfAborted();
        const open = () =>
          openBackup(session, source, signal, typed.at(-1), (backup) => {
            if (options.restorePoint === undefined) sources.push(...otherSources(source, backup, sources));
          });
        const opened = await withHostKeys(contextOf(session, options, signal), open);
        if (opened.passphrase !== undefined) typed.push(opened.passphrase);
        // Test roles, maintenance databases and empty tables last: they only pass if another backup alongside them
        // contains data.
        if (mayBeEmpty(opened.backup) && sources.length > 1 && !deferred.has(source)) {
          deferred.set(source, hasSystemDumpName(opened.backup.name) ? 0 : (opened.backup.copies[0]?.size ?? 0));
          continue;
        }
        const first = await testOne(
          session,
          { ...opened, system: sources.length > 1 ? system : undefined },
          options,
          signal,
        );
        proven.push({ proof: first, passphrase: opened.passphrase });
      } catch (thrown) {
        const cause = signal.aborted
          ? new EngineError('bad', 'The restore test was cancelled.', {
              hint: 'Run the command again to test the backup.',
            })
          : thrown;
        if (sources.length === 1) throw cause;
        const error = toEnvelope(cause);
        system.add(null);
        results.errors.push({ path: source.at, error });
        session.terminal.line(
          `${session.terminal.paint('amber', '? Not verified')}: ${source.at}`,
          `  ${error.message} ${error.hint ?? ''}`,
        );
      }
      if (sources.length > 1) session.terminal.line();
    }
    await evaluateAndSave(session, { proven, system, results }, options, { signal, isAlone: sources.length === 1 });
  } finally {
    for (const passphrase of typed) passphrase.fill(0);
  }
  const status = printSummary(session, results, await writePages(session, results.proofs, options.report));
  return status === EXIT.good && options.judgesSystem ? (results.finished?.status ?? status) : status;
}

/**
 * Iterates lazily, because both collections grow during iteration.
 * @param deferred maps each source to its size; the largest goes first because it is the most likely to contain rows
 */
function* inTestOrder(sources: readonly BackupSource[], deferred: ReadonlyMap<BackupSource, number>) {
  yield* sources;
  yield* [...deferred].toSorted(([, a], [, b]) => b - a).map(([source]) => source);
}

async function evaluateAndSave(
  session: Session,
  { proven, system, results }: { proven: readonly VerifiedBackup[]; system: VerifiedSystem; results: Results },
  options: ProveOptions,
  run: { signal: AbortSignal; isAlone: boolean },
): Promise<void> {
  const amended = await session.writer().proofs.judgeTogether(system, run.signal);
  for (const one of amended) printAmended(session.terminal, one);
  const { runbooks, unsaved, finished } = await saveSystems(session, proven, options, run);
  results.finished = finished;
  results.runbooks.push(...runbooks.map(({ kept }) => kept));
  results.unsaved.push(...unsaved);
  for (const { proof: first } of proven) {
    const together = amended.find(({ proof }) => proof.id === first.id);
    const [again] = runbooks.flatMap(({ kept, from }) => [kept.proof, ...kept.other_proofs][from.indexOf(first)] ?? []);
    // Saving tested the latest restore point again. The new result does not replace the test of an explicitly selected
    // restore point, or one that found a problem across backups.
    const hasFault = together?.nodes.some(({ outcome }) => outcome === 'warn' || outcome === 'fail') === true;
    const keepsFirstResult = first.choice.by !== 'newest' || hasFault;
    if (again === undefined || keepsFirstResult) results.proofs.push(together?.proof ?? first);
    if (again !== undefined) results.proofs.push(again);
  }
  offerTemplates(
    session,
    proven.map(({ proof }) => proof).filter(({ runbook }) => runbook === null),
  );
}

async function testOne(
  session: Session,
  opened: OpenedBackup & Pick<BackupTestRequest, 'system'>,
  options: ProveOptions,
  signal: AbortSignal,
): Promise<RestoreTest> {
  const { terminal } = session;
  const { restorePoint: copy, time, fullSize, runbook, recordRows, by = accountName() } = options;
  terminal.line(`${terminal.paint('bold', opened.backup.name)}: ${opened.backup.summary}`);
  const words = readSampleSeed(session, options);
  const result = await withProgressLine(session, (onProgress) =>
    testBackup(session.writer(), {
      ...opened,
      by,
      copy,
      time,
      words,
      runbook,
      recordRows,
      fullSize,
      onProgress,
      signal,
    }),
  );
  const { proof } = result;
  if (words !== undefined) printPick(session, result, recordRows);
  for (const note of time === undefined ? [] : describeNearest(opened.backup, proof.copy, time)) terminal.line(note);
  printRestoreTest(terminal, proof);
  const passedOver = describeSkippedFiles(opened.backup);
  if (passedOver !== null) terminal.line(`  ${passedOver}`);
  if (proof.runbook !== null)
    terminal.line(
      `  Checks taken from runbook ${proof.runbook}. To update its readiness, run:`,
      `    ${session.command(['ready', proof.runbook])}`,
    );
  if (proof.outcome === 'fail' && opened.backup.copies.length > 1 && findAlarm(proof.evidence)?.last_clean_at == null)
    terminal.line('  To find the last good restore point, run this command again with --bisect.');
  return proof;
}

export function printSummary(
  { terminal }: Session,
  { proofs, runbooks, errors, unsaved, finished }: Results,
  pages: readonly string[],
): ExitStatus {
  const outcomes = [
    ...proofs.map((proof) => proof.outcome),
    ...errors.map(({ error }) => (error.code === 'bad' ? 'fail' : 'unknown')),
  ];
  const good = proofs.filter(({ outcome }) => isVerified(outcome)).length;
  terminal.document({
    ...finished?.json,
    outcome: ['fail', 'unknown', 'warn'].find((worst) => outcomes.some((one) => one === worst)) ?? 'pass',
    proofs,
    pages,
    errors,
    ...(runbooks.length === 0 ? {} : { runbooks }),
    ...(unsaved.length === 0 ? {} : { unsaved }),
  });
  const warned = outcomes.filter((one) => one === 'warn').length;
  if (outcomes.length > 1)
    terminal.line(`${good} of ${outcomes.length} backups passed${warned === 0 ? '' : `, ${warned} with warnings`}.`);
  if (good < proofs.length || runbooks.some(({ rehearsal }) => rehearsal?.ok === false)) return EXIT.bad;
  const [first] = [...errors, ...unsaved];
  return first === undefined ? EXIT.good : exitStatusOf(first.error.code);
}
