/** Adds systems from tested backups, for `system add` without a source and for `prove`. */
import { NOTHING_ADDED } from '../../contract/add-server.ts';
import type { AddedSystem } from '../../contract/add-system.ts';
import { NOT_ISOLATED } from '../../contract/isolation.ts';
import { describeError, EngineError, type ErrorEnvelope, toEnvelope } from '../../contract/errors.ts';
import { isVerified } from '../../contract/nightly.ts';
import {
  describeCheck,
  type KeptRunbook,
  type KnownSecret,
  type ProposedCheck,
} from '../../contract/proposed-check.ts';
import type { RestoreTest } from '../../contract/restore-test.ts';
import { addWithoutSource, type KeepRequest } from '../../engine/features/add-system/add-without-source.ts';
import { proposeNightly } from '../../engine/features/add-system/nightly-offer.ts';
import { isServersOwn, offerParts, proposeSystemName } from '../../engine/features/system-plan/offer-parts.ts';
import { proposeChecks, proposeRowCount } from '../../engine/features/system-plan/propose-checks.ts';
import { isRehearsalUnisolated } from '../../engine/features/system-plan/rehearse-saved.ts';
import type { BackupToKeep } from '../../engine/features/system-plan/try-checks.ts';
import { requireTable } from '../../engine/features/test-and-restore/test-backup.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Session } from '../session.ts';
import { findBackupContaining } from './ask-checks.ts';
import { askWhatToKeep, chosenRestoreTests, type KeepChoice } from './ask-answers.ts';
import type { KeepOptions } from '../prove/keep-options.ts';
import { askConfirmation, cancelled, notConfirmed } from './confirm.ts';
import { type AddContext, contextOf } from './context.ts';
import type { NightlyOffer } from './draft.ts';
import { finishAdding, type Finished } from './finish.ts';
import { describeNightly } from './print-server.ts';
import { defaultAnswers, defaultTargets } from './default-answers.ts';

export interface VerifiedBackup {
  proof: RestoreTest;
  passphrase: Uint8Array | undefined;
}

export interface Kept {
  /** Each runbook with the restore tests it was created from, in the same order as the runbook's own tests. */
  runbooks: { kept: KeptRunbook; added: AddedSystem; from: RestoreTest[] }[];
  /** Backups that were verified, but whose runbook could not be saved. */
  unsaved: { path: string; error: ErrorEnvelope }[];
  finished?: Finished;
}

type Context = AddContext<KeepOptions>;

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
  const context = contextOf(session, { ...options, yes: options.save === true }, signal);
  const offer = { wantsNightly: options.nightly === true };
  if (options.save !== true) kept.runbooks = await confirmAndAdd(context, proven, offer, signal);
  for (const group of options.save === true ? groupBySystem(proven, options) : []) {
    const from = group.map(({ proof }) => proof);
    try {
      const { name = from[0]?.backup.name ?? '', into = '.', dependsOn: depends_on } = options;
      const rehearse = await mayRehearse(context, from).catch((thrown: unknown) => {
        if (thrown instanceof QuestionCancelled) return false;
        throw thrown;
      });
      const backups = withOptions(session, group, options);
      kept.runbooks.push(await addUnasked(context, { name, into: session.path(into), depends_on, rehearse, backups }));
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || isAlone) throw thrown;
      kept.unsaved.push(...from.map(({ backup }) => ({ path: backup.source.at, error: toEnvelope(thrown) })));
      const names = from.map(({ backup }) => backup.name).join(', ');
      session.terminal.line(`${names}: The runbook was not saved. ${describeError(thrown)}`);
    }
  }
  const systems = kept.runbooks.map(({ added }) => added);
  if (systems.length === 0) return kept;
  const finished = await finishAdding(context, { ...NOTHING_ADDED, systems }, offer, signal);
  return { ...kept, finished };
}

/** With `--save` or `--yes`, a rehearsal without isolation is the only thing that is asked. */
async function mayRehearse({ session, options, dialog }: Context, proofs: readonly RestoreTest[]): Promise<boolean> {
  if (options.rehearse === false || dialog === null) return options.rehearse !== false;
  if (!isRehearsalUnisolated(session.writer(), proofs))
    return options.save === true || dialog.agrees('\nRehearse now in a sandbox on this laptop?');
  await dialog.discardTypedLines();
  dialog.say(`\n${NOT_ISOLATED.beforeRehearsal}`);
  return dialog.agrees('Rehearse without isolation?', false);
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

/** `prove` only offers a system. `system add` names one, and fails if it is not added. */
async function confirmAndAdd(context: Context, proven: VerifiedBackup[], offer: NightlyOffer, signal: AbortSignal) {
  const { session, options, dialog } = context;
  const isNamed = options.name !== undefined;
  const backups = proven
    .filter(({ proof }) => (isNamed || proof.runbook === null) && offerParts(proof).length > 0)
    .map((backup) => ({ ...backup, checks: proposeChecks(backup.proof) }));
  const nightly = proposeNightly(session.writer());
  if (isNamed && proven.length > 0 && (dialog === null || backups.length === 0)) {
    const checks = backups.flatMap((one) => one.checks).filter(({ ticked }) => ticked);
    session.terminal.line('', 'Proposed checks:', ...checks.map((check) => `  ${describeCheck(check)}`));
    session.terminal.line(describeNightly(nightly, offer));
    session.terminal.document({ proofs: proven.map(({ proof }) => proof), checks });
    throw notConfirmed();
  }
  if (backups.length === 0) return [];
  if (dialog === null) {
    session.terminal.line('  To save checks and restore commands as a runbook, add --save.');
    return [];
  }
  const proofs = backups.map(({ proof }) => proof);
  const { name = proposeSystemName(proofs), into = '.', dependsOn: depends_on } = options;
  const answers = defaultAnswers(proofs, options);
  const these = backups.length === 1 ? 'this backup' : 'these backups';
  offer.wantsNightly = !nightly.is_scheduled && options.nightly !== false;
  for (let choice: KeepChoice = { name, into: session.path(into), depends_on, backups, answers }; ;) {
    try {
      await dialog.discardTypedLines();
      if (!isNamed && !(await dialog.agrees(`\nSave ${these} as a system, with checks and a runbook?`))) return [];
      choice = await askWhatToKeep(dialog, choice);
      const from = chosenRestoreTests(choice);
      const rehearse = await mayRehearse(context, from);
      dialog.say(`\n${describeNightly(nightly, offer)}`);
      const action = `${choice.answers.extends ? 'update' : 'add'} ${choice.name}`;
      const typed = await askConfirmation(dialog, offer, action, ['c to change your answers']);
      if (typed === null) return [await add(context, { ...choice, rehearse }, from)];
    } catch (thrown) {
      if (thrown instanceof QuestionCancelled && isNamed) throw cancelled();
      if (thrown instanceof QuestionCancelled) return [];
      if (!(thrown instanceof EngineError) || signal.aborted) throw thrown;
      session.terminal.progress(describeError(thrown));
    }
  }
}

function addUnasked(context: Context, request: KeepRequest) {
  const { session, options } = context;
  const proofs = request.backups.map(({ proof }) => proof);
  if (options.acceptsDefaults !== true) return add(context, request, proofs);
  const parts = defaultTargets(proofs, request.name, request.into);
  const answers = { ...defaultAnswers(proofs, options), parts };
  session.terminal.line(
    '',
    `RTO ${answers.rto}, RPO ${answers.rpo}. A recovery replaces these targets on this laptop:`,
  );
  for (const { title, to } of parts) session.terminal.line(`  ${title}: ${to}`);
  const choice = { ...request, answers };
  return add(context, choice, chosenRestoreTests(choice));
}

async function add({ session, withProgress }: Context, request: KeepRequest, from: RestoreTest[]) {
  const { terminal } = session;
  const folder = await session.signing();
  const { kept, added } = await withProgress((work) => addWithoutSource(folder, { ...work, ...request }));
  terminal.line('', `Checks of runbook ${kept.id}:`);
  for (const { title, ok, found } of [kept.proof, ...kept.other_proofs].flatMap(({ checks }) => checks))
    terminal.line(`  ${ok ? terminal.paint('green', '✓') : terminal.paint('red', '✕')} ${title}: ${found}`);
  return { kept, added, from };
}
