/** Adds a system from its tested backups alone, or adds them to a system. A person's answers replace the scan of production. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AddedSystem } from '../../../contract/add-system.ts';
import { NOT_ISOLATED } from '../../../contract/isolation.ts';
import { formatUtcDateTime } from '../../../contract/wording.ts';
import { EngineError } from '../../../contract/errors.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { KeptRunbook } from '../../../contract/proposed-check.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { actionsOf, type StepBlock } from '../../../contract/step.ts';
import type { SystemAnswers } from '../../../contract/system-answers.ts';
import { parseTypedDuration } from '../../../contract/typed-duration.ts';
import { formatStockCommand } from '../../backups/commands/stock-command.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { chooseParts, isPartOf } from '../system-plan/choose-parts.ts';
import {
  openPlan,
  placeSystem,
  requireExtendableSystem,
  type SystemFiles,
  systemTitleOf,
} from '../system-plan/own-systems.ts';
import { addBackup, type PlannedBackup, recordTests, typedPassphrases } from '../system-plan/plan-backup.ts';
import { addChosenPart, addWholeBackup, type ChosenPart } from '../system-plan/plan-parts.ts';
import { addHost, planRestoreInPlace } from '../system-plan/plan-service.ts';
import { refusePinnedSnapshot } from '../system-plan/refuse-pinned.ts';
import { notRehearsed, type Rehearsed, rehearseSaved } from '../system-plan/rehearse-saved.ts';
import { requireValidPlan, requireWritableFolder, saveAndLink, signPathOf } from '../system-plan/save-plan.ts';
import type { SystemPlan } from '../system-plan/system-plan.ts';
import { type BackupToKeep, type Progress, type TriedBackup, tryChecks } from '../system-plan/try-checks.ts';
import type { Untried } from '../system-plan/write-plan.ts';
import { runReadinessChecks } from '../../data-folder/open/run-readiness-checks.ts';
import { requireDependencies } from '../../data-folder/open/system-dependencies.ts';
import { findSessionCredentials, saveLogins } from './nightly-access.ts';
import { report } from './report-progress.ts';

/** The id of the first backup's check in a system that `prove --save` writes. */
const SAVED_CHECK = 'backup-restores';

type Note = NonNullable<AddedSystem['notes']>[number];

export interface KeepRequest extends Progress {
  backups: readonly BackupToKeep[];
  name: string;
  /** The user's folder for the generated files. */
  into: string;
  /** If omitted, each backup is restored in full to a new target and the runbook is a draft. */
  answers?: SystemAnswers | undefined;
  /** The systems that a new system depends on. */
  depends_on?: readonly string[] | undefined;
  /** If false, skips the rehearsal and leaves all commands untested. */
  rehearse?: boolean | undefined;
}

/**
 * Runs all validation that is possible up front.
 * @throws EngineError
 */
function checkKeepRequest(
  folder: DataFolder,
  request: KeepRequest,
): { files: SystemFiles; parts: ChosenPart[]; dependencies: string[] } {
  const { name, into, answers } = request;
  const proofs = request.backups.map(({ proof }) => proof);
  proofs.forEach(requireKeepable);
  const files = answers?.extends === true ? requireExtendableSystem(folder, name) : placeSystem(folder, name, into);
  const dependencies = files.existing
    ? []
    : requireDependencies(folder.library, files.system, request.depends_on ?? []);
  return { files, dependencies, parts: answers === undefined ? [] : chooseParts(proofs, answers) };
}

function requireKeepable({ backup: { engine }, outcome }: RestoreTest): void {
  if (engine === null || !isVerified(outcome))
    throw new EngineError('refused', 'The runbook was not saved because the backup is not verified.', {
      hint: 'Test a backup that restores successfully, then save.',
    });
  if (engine === 'velero')
    throw new EngineError('refused', 'A Velero backup can only be restored to a cluster.', {
      hint: 'To write a runbook for it, run: blackstart runbook new',
    });
}

/** @returns `kept` is the result in the form that `prove --json` prints. */
export async function addWithoutSource(folder: DataFolder, request: KeepRequest) {
  const { files, parts } = checkKeepRequest(folder, request);
  requireWritableFolder(dirname(files.path));
  const tried = await tryAll(folder, request, files, parts);
  return folder.exclusively(async () => {
    // Validate again, because the files may have been created or edited while the checks were running.
    const checked = checkKeepRequest(folder, request);
    const { plan, backups } = planSystem(request, checked.files, tried, parts);
    if (checked.dependencies.length > 0) plan.settings.depends_on = checked.dependencies;
    requireValidPlan(plan);
    const rehearsed = await saveAndRehearse(folder, request, plan, backups);
    await checkPrograms(folder, plan.path);
    const kept = describeKept(folder, plan, backups, rehearsed);
    const { secrets } = folder.library.find(plan.path).runbook.front;
    const sources = backups.map(({ proof }) => proof.backup.source);
    const logins = await saveLogins(folder.credentials, sources, folder.options.env, plan.author.owner);
    const added: AddedSystem = {
      system: plan.system,
      runbook: plan.id,
      snapshot: null,
      notes: listNotes(kept),
      files: kept.files,
      sign_paths: [kept.sign_path],
      unsaved_credentials: [...findSessionCredentials({ secrets }, backups, folder.options.env).keys(), ...logins],
      rehearsal: kept.rehearsal && { ...kept.rehearsal, problem: kept.rehearsal.ok ? null : kept.untried },
    };
    return { kept, added };
  });
}

async function tryAll(folder: DataFolder, request: KeepRequest, files: SystemFiles, parts: readonly ChosenPart[]) {
  const { answers } = request;
  const rpo =
    files.existing?.definition.targets?.rpo ?? (answers?.extends === false ? parseTypedDuration(answers.rpo) : null);
  const tried: TriedBackup[] = [];
  for (const backup of request.backups) {
    const own = parts.filter((part) => isPartOf(part, backup.proof));
    if (answers !== undefined && own.length === 0) continue;
    report(request, 'check', `Running checks on the latest backup of ${backup.proof.backup.name}`);
    const holds = own.flatMap(({ only = '.' }) => (only === '.' ? [] : [only]));
    const restores = own.map(({ kind, only }) => ({ into: kind, only }));
    const one = await tryChecks(folder, { ...request, ...backup }, { runbook: files.id, rpo, holds, restores });
    refusePinnedSnapshot(one.proof, one.questions);
    tried.push(one);
  }
  if (request.signal?.aborted !== true) return tried;
  throw new EngineError('refused', 'Saving was cancelled, and nothing was saved.', {
    hint: 'Save again to retry.',
  });
}

function planSystem(
  request: KeepRequest,
  files: SystemFiles,
  tried: readonly TriedBackup[],
  parts: readonly ChosenPart[],
) {
  const { answers } = request;
  const { system, existing } = files;
  const { by: owner = '', ended_at: now = '' } = tried[0]?.proof ?? {};
  const plan = openPlan(files, { owner, now: new Date(now) });
  if (answers?.extends === false) plan.taken.add('stop').add('start');
  const host = answers && addHost(plan, answers);
  const backups = tried.map((one, index) => {
    const check = answers === undefined && index === 0 ? SAVED_CHECK : undefined;
    return addBackup(plan, one, tried, check);
  });
  if (answers === undefined) for (const backup of backups) addWholeBackup(plan, backup);
  for (const part of parts)
    for (const backup of backups.filter(({ asked }) => isPartOf(part, asked))) addChosenPart(plan, backup, part, host);
  if (existing === null) planRestoreInPlace(plan, systemTitleOf(request.name, system), answers, host);
  return { plan, backups };
}

/**
 * Saves the success version of the runbook first, so a successful rehearsal runs on exactly the bytes that are kept.
 */
async function saveAndRehearse(
  folder: DataFolder,
  request: KeepRequest,
  plan: SystemPlan,
  backups: readonly PlannedBackup[],
): Promise<Rehearsed> {
  const untriedOf = ({ worked, untried }: Rehearsed): Untried => ({
    steps: plan.steps.map(({ id }) => id).filter((id) => !worked.has(id)),
    why: untried ?? 'Rehearsals skip manual steps on the production server.',
  });
  const save = (rehearsed: Rehearsed): Promise<void> =>
    saveAndLink(folder, join(dirname(plan.path), plan.systemFile), [plan], {
      untried: untriedOf(rehearsed),
      linksAgain: plan.existing === null,
    });
  const reason = plan.cannotRehearse ?? (request.rehearse === false ? 'The rehearsal was skipped on request.' : null);
  const programs = plan.steps.filter(({ modes }) => modes === undefined).map(({ id }) => [id, 0] as const);
  await save(reason === null ? { rehearsal: null, untried: null, worked: new Map(programs) } : notRehearsed(reason));
  if (reason !== null) return notRehearsed(reason);
  report(request, 'rehearse', 'Rehearsing the runbook');
  const { signal = new AbortController().signal } = request;
  const rehearsed = await rehearseSaved(folder, {
    path: plan.path,
    by: plan.author.owner,
    typed: typedPassphrases(backups),
    signal,
  });
  await save(rehearsed);
  const left = untriedOf(rehearsed);
  return { ...rehearsed, untried: left.steps.length === 0 ? rehearsed.untried : left.why };
}

/** A live run needs these check results. No target is contacted, because the user has not reviewed the files yet. */
async function checkPrograms(folder: DataFolder, path: string): Promise<void> {
  const { runbook } = folder.library.find(path);
  const only = runbook.checks
    .filter(({ follows, block }) => follows !== undefined && block.kind === 'tool')
    .map(({ id }) => id);
  if (only.length > 0) await runReadinessChecks(folder, runbook, { only });
}

function describeKept(
  folder: DataFolder,
  { id, path, systemFile }: SystemPlan,
  backups: readonly PlannedBackup[],
  { worked, untried, rehearsal }: Rehearsed,
): KeptRunbook {
  const { runbook } = folder.library.find(path);
  const ends = recordTests(folder, runbook, backups);
  const [proof, ...others] = backups.map((one) => one.proof);
  if (proof === undefined) throw new Error('A system was saved without a backup.');
  return {
    id,
    path,
    untried,
    rehearsal,
    proof,
    other_proofs: others,
    title: runbook.front.title,
    files: [join(dirname(path), systemFile), path].map((file) => ({ path: file, text: readFileSync(file, 'utf8') })),
    sign_path: signPathOf(folder, path),
    steps: runbook.steps.map(({ id: step, title, block }) => ({
      id: step,
      title,
      command: commandsOf(block),
      tried: worked.has(step),
      took_ms: worked.get(step) ?? null,
    })),
    good_until: ends.includes(null) ? null : (ends[0] ?? null),
  };
}

function listNotes({ proof, other_proofs, good_until, steps, untried, rehearsal }: KeptRunbook): Note[] {
  const until = good_until === null ? '' : ` until ${formatUtcDateTime(good_until)}`;
  const notes = [proof, ...other_proofs].map(({ backup: { name }, outcome, level, summary }): Note => {
    if (!isVerified(outcome)) return { tone: 'red', text: `Backup ${name} is not verified: ${summary}` };
    if (outcome === 'warn') return { tone: 'amber', text: `Backup ${name} is verified with a warning: ${summary}` };
    const key = level === 'key-proven' ? ' The key decrypts the stored secrets.' : '';
    return { tone: 'green', text: `Backup ${name} is verified${until}.${key}` };
  });
  const untested = steps.filter(({ tried }) => !tried).map(({ title }) => title);
  // The reason for a failed rehearsal is shown as its problem.
  const why = rehearsal?.ok === false ? '' : (untried ?? 'A rehearsal never touches the live system.');
  if (untested.length > 0) notes.push({ tone: 'amber', text: `Not tested: ${untested.join('; ')}. ${why}`.trim() });
  if (rehearsal?.server_isolated === false) notes.push({ tone: 'amber', text: NOT_ISOLATED.rehearsal });
  return notes;
}

/** Returns one command per line. */
function commandsOf(block: StepBlock): string {
  const lines = [...(block.kind === 'run' ? [block] : []), ...actionsOf(block)].map(
    ({ run = [], pipe = [run], stdin }) =>
      formatStockCommand(stdin !== undefined && 'file' in stdin ? { pipe, stdin } : { pipe }),
  );
  return lines.filter((line) => line !== '').join('\n');
}
