/** Saves tested backups as a system with a runbook, based on flags or interactive prompts. */
import { describeError, EngineError, type ErrorEnvelope, toEnvelope } from '../../contract/errors.ts';
import { isVerified } from '../../contract/nightly.ts';
import type { KeptRunbook, KnownSecret, ProposedCheck } from '../../contract/proposed-check.ts';
import type { BackupProof } from '../../contract/prove.ts';
import { addWithoutSource, type KeepRequest } from '../../engine/features/add-system/add-without-source.ts';
import { isServersOwn, offerParts } from '../../engine/features/system-plan/offer-parts.ts';
import { proposeChecks, proposeRowCount } from '../../engine/features/system-plan/propose-checks.ts';
import { isRehearsalUnisolated } from '../../engine/features/system-plan/rehearse-saved.ts';
import type { BackupToKeep } from '../../engine/features/system-plan/try-checks.ts';
import { requireTable } from '../../engine/features/tasks/prove.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Session } from '../session.ts';
import { findBackupContaining } from './ask-checks.ts';
import {
  askWhatToKeep,
  askWithoutIsolation,
  chosenRestoreTests,
  type KeepChoice,
  proposeChoice,
} from './ask-what-to-keep.ts';
import { Dialog } from './dialog.ts';
import type { KeepOptions } from './keep-options.ts';
import { offerSigning, printKept, printNextSteps } from './print-kept.ts';
import { withProgressLine } from './print-restore-test.ts';
import { isInteractiveSession } from '../terminal.ts';

export interface VerifiedBackup {
  proof: BackupProof;
  passphrase: Uint8Array | undefined;
}

export interface Kept {
  /** Each runbook with the restore tests it was created from, in the same order as the runbook's own tests. */
  runbooks: { runbook: KeptRunbook; from: BackupProof[] }[];
  /** Backups that were verified, but whose runbook could not be saved. */
  unsaved: { path: string; error: ErrorEnvelope }[];
}

/** @param isAlone true if this is the only backup, in which case an error fails the whole command */
export async function saveSystems(
  session: Session,
  all: readonly VerifiedBackup[],
  options: KeepOptions,
  { signal, isAlone }: { signal: AbortSignal; isAlone: boolean },
): Promise<Kept> {
  const kept: Kept = { runbooks: [], unsaved: [] };
  const proven = all.filter(({ proof }) => proof.choice.by !== 'auditor' && isVerified(proof.outcome));
  if (options.save === false || signal.aborted) return kept;
  if (options.save !== true) return { ...kept, runbooks: await offerSystem(session, proven, signal) };
  for (const group of groupBySystem(proven, options)) {
    const from = group.map(({ proof }) => proof);
    try {
      const { name = from[0]?.backup.name ?? '', into = '.', dependsOn: depends_on } = options;
      const rehearse = options.rehearse !== false && (await mayRehearse(session, from, signal));
      const backups = withOptions(session, group, options);
      const runbook = await save(session, { name, into: session.path(into), depends_on, rehearse, backups, signal });
      printNextSteps(session, runbook, false);
      kept.runbooks.push({ runbook, from });
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || isAlone) throw thrown;
      kept.unsaved.push(...from.map(({ backup }) => ({ path: backup.source.at, error: toEnvelope(thrown) })));
      const names = from.map(({ backup }) => backup.name).join(', ');
      session.terminal.line(`${names}: The runbook was not saved. ${describeError(thrown)}`);
    }
  }
  return kept;
}

/** This is the only prompt shown with `--save`, and it only appears in a terminal. */
async function mayRehearse(session: Session, proofs: readonly BackupProof[], signal: AbortSignal): Promise<boolean> {
  if (!isInteractiveSession(session) || !isRehearsalUnisolated(session.writer(), proofs)) return true;
  const dialog = new Dialog(session, signal);
  try {
    await dialog.discardTypedLines();
    return await askWithoutIsolation(dialog);
  } catch (thrown) {
    if (thrown instanceof QuestionCancelled) return false;
    throw thrown;
  }
}

/**
 * Omits roles and maintenance databases from a group. They only pass alongside data, so their check would fail in every
 * nightly run.
 */
function groupBySystem(proven: readonly VerifiedBackup[], { name }: KeepOptions): VerifiedBackup[][] {
  if (name === undefined || proven.length < 2) return proven.map((one) => [one]);
  const data = proven.filter(({ proof }) => !isServersOwn(proof));
  return [data.length === 0 ? [...proven] : data];
}

/** With several backups, each option applies to the backup that contains its table. */
function withOptions({ path }: Session, group: readonly VerifiedBackup[], options: KeepOptions): BackupToKeep[] {
  const { minRows = [], canary, appKey } = options;
  const secret: KnownSecret | undefined =
    (canary && { place: canary[0], value: canary[1] }) ?? (appKey && { place: appKey[0], key_file: path(appKey[1]) });
  return group.map((backup) => {
    const { proof } = backup;
    const own = minRows
      .filter(([table]) => findBackupContaining(group, table) === backup)
      .map(([table, limit]): ProposedCheck => ({
        ...proposeRowCount(proof, requireTable(proof, table), Math.max(1, Number(limit))),
        ticked: Number(limit) > 0,
      }));
    const checks = [...own, ...proposeChecks(proof).filter(({ id }) => !own.some((one) => one.id === id))];
    return {
      ...backup,
      checks,
      knownSecret: secret && findBackupContaining(group, secret.place) === backup ? secret : undefined,
    };
  });
}

async function offerSystem(
  session: Session,
  proven: readonly VerifiedBackup[],
  signal: AbortSignal,
): Promise<Kept['runbooks']> {
  const backups = proven
    .filter(({ proof }) => proof.runbook === null && offerParts(proof).length > 0)
    .map((backup) => ({ ...backup, checks: proposeChecks(backup.proof) }));
  if (backups.length === 0) return [];
  if (!isInteractiveSession(session)) {
    session.terminal.line('  To save checks and restore commands as a runbook, add --save.');
    return [];
  }
  const dialog = new Dialog(session, signal);
  for (let choice: KeepChoice = proposeChoice(session, backups); ;) {
    try {
      choice = await askWhatToKeep(dialog, choice);
      const runbook = await save(session, { ...choice, signal });
      const files = { files: runbook.files, sign_paths: [runbook.sign_path] };
      printNextSteps(session, runbook, await offerSigning(dialog, files, runbook.proof.by));
      return [{ runbook, from: chosenRestoreTests(choice) }];
    } catch (thrown) {
      if (thrown instanceof QuestionCancelled) return [];
      if (!(thrown instanceof EngineError) || signal.aborted) throw thrown;
      session.terminal.progress(describeError(thrown));
    }
  }
}

async function save(session: Session, request: KeepRequest): Promise<KeptRunbook> {
  const folder = await session.signing();
  const kept = await withProgressLine(session, (onProgress) => {
    const nothing = { done_bytes: null, total_bytes: null, elapsed_ms: 0, left_ms: null, tables: [] };
    const onStage = (doing: string): void => onProgress({ doing, level: 'restored', ...nothing });
    return addWithoutSource(folder, { ...request, onProgress, onStage });
  });
  printKept(session, kept);
  return kept;
}
