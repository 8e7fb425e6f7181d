/**
 * Implements the parts of a `restore` step that are not standard commands: staging the backup and journaling what was
 * restored.
 */
import { hash, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { EngineError, nullIfRefused } from '../../../../contract/errors.ts';
import type { RunEventBody } from '../../../../contract/run/events.ts';
import { ADDRESSING, EVERY_DATABASE } from '../../../../contract/databases.ts';
import { isRepositoryAddress } from '../../../../contract/repository-address.ts';
import { engineOf, engineOfKind } from '../../../databases/registry.ts';
import { databaseContentOf } from '../../../detection/formats/database-contents.ts';
import { runbookOf } from '../state/plan.ts';
import { requireStep, type StepState } from '../state/state.ts';
import { LACKS, PREVIOUS, type StageFact, type StageRequest } from '../../../../contract/stage-request.ts';
import { isRebuild, type StepAction, stageRequestOf } from '../../../../contract/step.ts';
import { formatBytes, formatUtcDateTime } from '../../../../contract/wording.ts';
import { removeWhenKilled } from '../../../base/tool/remove-when-killed.ts';
import { createTemporaryFolder, removeRestoredFolder } from '../../../base/tool/temporary-folder.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';
import type { BackupContext, DumpToLoad, OpenedContent } from '../../../backups/core/context.ts';
import type { DataReceiver, StageFacts } from '../../../backups/core/data-receiver.ts';
import { fail, InconclusiveError, type CheckVerdict } from '../../../backups/core/outcome.ts';
import { findRestorePointTime, stageForStep } from '../../../restore/step/stage-for-step.ts';
import { incidentStartOf } from '../state/cadence.ts';
import { plainRestore, type StepRestore } from '../../../restore/step/step-restore.ts';
import { removeLeftoverData } from '../../../checks/restore-test/leftover-data.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { judgeBeforeLoading } from '../../../snapshots/checks/data/verify-restored.ts';
import { restoredTargetOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import { faultOf, probeContextOf } from './check-step.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { measureLoss, namesOwnRpo } from './step-result.ts';
import { imagesOfSnapshot, imagesOfSystem } from '../../../snapshots/store/database-images.ts';
import { printProgress } from './print-progress.ts';
import { findNamespaces } from './production-namespaces.ts';
import { leadingRestore } from '../../../rebuild/leading-restore.ts';
import { NO_TARGET } from '../../../restore/step/discarding-target.ts';
import type { ResultData } from '../rules/common-events.ts';
import { BACKUP_REPLACED, PinnedBackup } from './pinned-backup.ts';
import { selectsRoot } from '../../../backups/names/selection.ts';
import { prepareLoginUpdate } from './later-logins.ts';
import { fillOrder } from './fill-order.ts';
import { jointReadOf } from './joint-reads.ts';
import { awaitsStore, BackupRead, WAITING_FOR_STORE } from './backup-read.ts';
import { MAX_TRANSFER_REPEATS, repeatDelayMs } from '../rules/interrupted-transfer.ts';
import { targetPolicyOf } from './target-policy.ts';
import { findDatabaseHost } from './database-host.ts';
import { summarizeLosses } from '../../point-selection/point-findings.ts';
import { recordCaveats } from './record-findings.ts';
import type { Restored } from '../../../restore/step/routes/route.ts';
import { findHeldStep } from './standby/standby-of-run.ts';
import { timeOfData } from '../../../../contract/restore-points.ts';

/**
 * Plaintext data is removed after each attempt, regardless of the outcome.
 * @param work Receives the staging folder, or an empty string if the step stages nothing.
 */
export async function withStagingFolder(
  context: RunContext,
  step: StepState,
  work: (folder: string) => Promise<void>,
): Promise<void> {
  if (stageRequestOf(step.plan.block) === undefined) return work('');
  const parent = join(context.dataDir, 'scratch');
  removeLeftoverData(context.dataDir);
  return removeWhenKilled({ scratchDir: parent }, async () => {
    const folder = createTemporaryFolder(parent);
    try {
      await work(folder);
    } finally {
      await removeRestoredFolder(folder);
    }
  });
}

export interface Staging {
  attempt: number;
  folder: string;
  print(text: string): void;
  receiverFor(ofStep: StageFacts): DataReceiver;
}

interface OpenedBackup {
  /** Selects the restore point, and sends its data to the target's staging area. */
  restore(): Promise<Restored>;
  /** Also judges the data by what is known about production, and records the findings. */
  verify(restored: Restored): Promise<Restored>;
}

/** Collects what the run knows about a step's backup and its target. It reads no data yet. */
export async function openBackup(
  context: RunContext,
  { step, signal }: StepExecution,
  written: StageRequest,
  { attempt, folder, print, receiverFor }: Staging,
): Promise<OpenedBackup> {
  const order = fillOrder(context, step, written);
  const progress = printProgress(context.clock, print);
  const probing = { ...probeContextOf(context, step, attempt, signal), scratchDir: folder, progress };
  const mismatches: string[] = [];
  const forRebuild = snapshotOfRebuild(context, step) && (await import('./restore-reference.ts'));
  const production = forRebuild?.loadRestoreReference(context, step, order);
  const observer = production?.observer;
  const onOpened = async (content: OpenedContent): Promise<void> => {
    if (content.dump === undefined) mismatches.push(...(await findMismatches(context, step, content, probing)));
    await observer?.see(content);
  };
  const beforeLoading = async (dump: DumpToLoad): Promise<void> => {
    mismatches.push(...(await findMismatches(context, step, dump, probing)));
    if (mismatches.length > 0) throw new InconclusiveError('mismatch', mismatches.join(' '));
  };
  const ofStep = {
    writer: production?.writer ?? '',
    file_access: production?.fileAccess ?? '',
    ...namesOfAttempt(context, step, order),
    staged: folder,
  };
  const read = new BackupRead(context, step, order, print);
  const restore: StepRestore = {
    ...plainRestore(receiverFor(ofStep)),
    ...read.hooks,
    onOpened,
    beforeLoading,
    updateLogins: forRebuild === null ? undefined : await prepareLoginUpdate(context, step, print),
    productionOwners: () => production?.owners() ?? null,
    targetPolicy: targetPolicyOf(context, step, written),
    databaseHost: findDatabaseHost(context, step, written),
  };
  const reading = { ...probing, joint: jointReadOf(context, step, attempt), digestsFile: observer?.digestsFile };
  const verify = async (staged: Restored): Promise<Restored> => {
    if ('outcome' in staged && staged.evidence.reason !== 'mismatch') return read.conclude(staged);
    if ('outcome' in staged || mismatches.length > 0) return fail(mismatches.join(' '));
    observer?.save();
    const losses = read.listLosses(staged);
    await recordCaveats(context, step, staged, losses);
    const facts = { ...staged.facts, ...ofStep };
    const { source = '', copy = '', made_at: madeAt = '', bytes, sha256 = '', amount = '' } = facts;
    const lines = [
      `Backup ${copy}, created ${formatUtcDateTime(madeAt)}, ${formatBytes(Number(bytes))}: ${amount}.`,
      `Read in full from ${source}.${sha256 === '' ? '' : ` SHA-256: ${sha256}.`}`,
    ];
    print(`${[...lines, ...staged.notes].join('\n')}\n`);
    return { ...staged, facts, loss: summarizeLosses(losses) };
  };
  return { restore: () => stagePinned(context, step, order, restore, reading), verify };
}

/** Reads a step's backup as the step would, but sends nothing. Returns why it cannot be restored, or null. */
export async function verifyBackup(
  context: RunContext,
  { step, signal }: StepExecution,
  { folder, print }: Pick<Staging, 'folder' | 'print'>,
): Promise<CheckVerdict | null> {
  const written = stageRequestOf(step.plan.block);
  if (written === undefined) throw new Error(`${step.plan.path} restores no backup`);
  const order = fillOrder(context, step, { ...written, new_ids: undefined });
  const read = new BackupRead(context, step, order, print);
  const reading = {
    ...probeContextOf(context, step, step.attempts, signal),
    // The step may start meanwhile, and must not take these processes for an earlier attempt.
    marker: `${context.id}/_verify/${step.plan.path}`,
    scratchDir: folder,
    progress: printProgress(context.clock, print),
  };
  const restore = { ...plainRestore(NO_TARGET), ...read.hooks };
  for (let repeats = 0; ; repeats += 1) {
    const staged = await stagePinned(context, step, order, restore, reading);
    if (!('outcome' in staged)) return null;
    const verdict = read.conclude(staged);
    if (signal.aborted || repeats === MAX_TRANSFER_REPEATS || !awaitsStore(context, step, verdict)) return verdict;
    print(`${context.redactor().text(verdict.summary)} ${WAITING_FOR_STORE}\n`);
    await context.clock.sleep(repeatDelayMs(repeats), signal);
  }
}

async function stagePinned(
  context: RunContext,
  step: StepState,
  order: StageRequest,
  restore: StepRestore,
  reading: BackupContext,
): Promise<Restored> {
  const isFirstDown = order.needs_alive.some((name) => context.runState.dead.includes(name));
  const guarding = selectsRoot(order.backup.only) ? await import('./restore-reference.ts') : null;
  const pinned = new PinnedBackup(context, step);
  const guarded: StepRestore = {
    ...restore,
    isFirstDown,
    incidentStartMs: incidentStartOf(context.runState),
    rehearsalStartMs: context.runState.mode === 'rehearsal' ? incidentStartOf(context.runState) : undefined,
    namespaces: findNamespaces(context, step),
    rootGuard: guarding?.guardOfStep(context, step, order) ?? null,
    refuseCopy: pinned.checkListing,
  };
  const productionImages = imagesOfStep(context, step);
  const staged = await stageForStep(order, guarded, { ...reading, productionImages, awaitsStore: true });
  return 'outcome' in staged ? staged : ((await pinned.checkContent(staged.facts)) ?? staged);
}

/** Returns what a step's failure records about its backup. */
export function causeOf(verdict: CheckVerdict): Pick<ResultData, 'fault' | 'changed_backup' | 'corrupt_files'> {
  const { reason, revision, corrupt_files } = verdict.evidence;
  if (reason === BACKUP_REPLACED) return { changed_backup: revision };
  return { ...faultOf(verdict), ...(corrupt_files !== undefined && { corrupt_files }) };
}

/** A restore in place has the same images as the restore test, so it can stage every backup that the test verified. */
function imagesOfStep(context: RunContext, step: StepState): ProbeContext['productionImages'] {
  const runbook = runbookOf(context.runState.plan, step.plan.scope);
  if (!isRebuild(runbook)) return imagesOfSystem(context.dataDir, runbook.system?.definition.system);
  const snapshot = snapshotOfRebuild(context, step);
  return snapshot === null ? undefined : imagesOfSnapshot(context.dataDir, snapshot);
}

/** Returns null unless the step is part of a rebuild that has selected its snapshot. */
function snapshotOfRebuild(context: RunContext, { plan }: StepState): { system: string; id: string } | null {
  const { system, steps } = runbookOf(context.runState.plan, plan.scope);
  if (system?.definition.snapshot === undefined || !steps.some(({ block }) => block.at?.does === 'rebuild'))
    return null;
  const id = nullIfRefused(() => fillWithVariables('{{snapshot_id}}', context.templateVariables(plan.scope), 'text'));
  return id === null ? null : { system: system.definition.system, id };
}

/** In a rebuild, returns why the database server of its snapshot could not load this dump. */
async function findMismatches(
  context: RunContext,
  step: StepState,
  content: DumpToLoad,
  probing: ProbeContext,
): Promise<string[]> {
  const { plan } = step;
  const { system } = runbookOf(context.runState.plan, plan.scope);
  const snapshot = snapshotOfRebuild(context, step);
  if (system == null || snapshot === null) return [];
  const into = restoredTargetOf(system.definition, plan.block.at?.name ?? '');
  if (into === null || engineOfKind(into.kind)?.server === undefined) return [];
  return (await judgeBeforeLoading(snapshot, into, content, probing)).map(({ text }) => text);
}

/**
 * Returns the time of the data that a later step will restore, or null if there is no such step.
 * @throws EngineError `bad` if there is no restore point
 */
export async function findRestorePointOfRun(
  context: RunContext,
  { step, signal }: StepExecution,
  attempt: number,
): Promise<number | null> {
  const written = leadingRestore(runbookOf(context.runState.plan, step.plan.scope).steps);
  if (written === undefined) return null;
  const leading = context.runState.order.find(({ plan }) => stageRequestOf(plan.block)?.prefix === written.prefix);
  const held = leading && (await findHeldStep(context, leading));
  if (held != null) return timeOfData(held.point);
  const order = fillOrder(context, step, { ...written, was_occupied: undefined, new_ids: undefined });
  const offered = await findOfferedTime(context, order, signal);
  if (offered !== null) return offered;
  const isFirstDown = order.needs_alive.some((name) => context.runState.dead.includes(name));
  const found = await findRestorePointTime(order, isFirstDown, probeContextOf(context, step, attempt, signal));
  if (typeof found === 'number') return found;
  throw new EngineError('bad', `Backup ${order.name}: ${found.summary} No changes were made.`);
}

/** A live run shares the listing of a slow repository with its start. Returns null unless it names a snapshot. */
async function findOfferedTime(context: RunContext, order: StageRequest, signal: AbortSignal): Promise<number | null> {
  const { backup, copy, time = '', before } = order;
  if (context.runState.mode !== 'live' || !isRepositoryAddress(backup.at) || time !== '' || before !== '') return null;
  if (['', 'latest', undefined].includes(copy)) return null;
  const slots = await context.offerRestorePoints({}, signal);
  const slot = slots.find(
    ({ location, chosen, problem }) => location === backup.at && chosen?.name === copy && problem === null,
  );
  return slot?.chosen == null ? null : Date.parse(slot.chosen.made_at);
}

/**
 * All attempts and runs of a system's step load under the same name, so each resumes or removes what the previous one
 * has left. The name for the retained old data is never reused.
 */
export function namesOfAttempt(context: RunContext, { plan }: StepState, { into, target }: StageRequest): StageFacts {
  const { system } = runbookOf(context.runState.plan, plan.scope).front;
  const ofStep = hash('sha256', `${system}/${plan.path}`).slice(0, 8);
  const now = new Date(context.clock.now()).toISOString().slice(0, 19).replace(/[-:]/gu, '').replace('T', '_');
  const isNamed = ADDRESSING[into].by !== 'path' && !['', EVERY_DATABASE].includes(target);
  // Database names are limited to 63 bytes.
  const start = isNamed ? `${target.replace(/\W/gu, '_').slice(0, 32)}_` : '';
  return { new: `${start}new_${ofStep}`, kept: `${start}before_${now}_${randomBytes(2).toString('hex')}` };
}

/** Replaces the client's output in the outcome with just the server's error message. */
export function withoutRows(outcome: ToolOutcome, server: NonNullable<StepAction['hides_rows']>): ToolOutcome {
  const printed = outcome.stderr.text;
  const { result: summary = '', error } = engineOf(server).loading.summarize?.(printed) ?? {};
  const complaint = error ?? databaseContentOf(server).dialect?.client?.complaint(printed) ?? '';
  const stderr = outcome.ok ? '' : `${complaint}\n`;
  return { ...outcome, stdout: { text: summary, truncated: false }, stderr: { text: stderr, truncated: false } };
}

/**
 * Returns the events that record the restored backup and the data loss after a successful restore. Returns none for
 * other kinds of steps.
 */
export function restoreEvents(
  { runState }: RunContext,
  { plan }: StepState,
  sent: { bytes: number; ms: number; until: number },
): RunEventBody[] {
  const order = stageRequestOf(plan.block);
  if (order === undefined) return [];
  const { captures } = requireStep(runState, plan.path);
  const fact = (name: StageFact | typeof PREVIOUS | typeof LACKS): string => captures[`${order.prefix}_${name}`] ?? '';
  const step = plan.path;
  const isOfOlderPart = fact('newest_of') === 'copy' && Date.parse(fact('newest_at')) < Date.parse(fact('made_at'));
  const restored: RunEventBody = {
    type: 'backup.restored',
    data: {
      step,
      backup: order.name,
      copy: fact('copy'),
      source: fact('source'),
      made_at: fact('made_at'),
      ...(isOfOlderPart ? { part_made_at: fact('newest_at') } : {}),
      size: Number(fact('bytes')),
      sha256: fact('sha256') === '' ? null : fact('sha256'),
      amount: fact('amount'),
      kept: ['nothing', ''].includes(fact(PREVIOUS)) ? null : fact(PREVIOUS),
      ...(fact(LACKS) !== '' && { lacks: fact(LACKS) }),
      ...(sent.bytes === 0
        ? {}
        : { sent_bytes: sent.bytes, sent_ms: sent.ms, sent_until: new Date(sent.until).toISOString() }),
    },
  };
  if (namesOwnRpo(runState, plan.scope)) return [restored];
  const loss = measureLoss(runState, Date.parse(fact('newest_at')), Number(fact('archive_lag_s')) * 1000);
  const source = (['row', 'wal'] as const).find((one) => one === fact('newest_of')) ?? 'copy';
  return [restored, { type: 'rpo.measured', data: { step, ...loss, newest_of: source } }];
}
