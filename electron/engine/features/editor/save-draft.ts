/** Saves a draft: all of its files or none. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { Draft } from '../../../contract/editor/draft.ts';
import type { DraftReview, DraftProblem } from '../../../contract/editor/methods.ts';
import { EngineError } from '../../../contract/errors.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { entriesOfSystem, RunbookFileEditor, whyReadOnly } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { writeAllOrNone } from '../../runbooks/authoring/save-runbook.ts';
import { RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { currentAuthor } from '../editing/runbooks.ts';
import { planSigning, signFiles, signPathOf } from '../system-plan/save-plan.ts';
import { planSaving, type SavingPlan, type SavingSetting, type PlannedRunbook } from './plan-saving.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { mayChangeAnything } from '../../runbooks/format/drafts/imported-steps.ts';
import { mapFindingToSource, readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { lintDraft } from '../../runbooks/format/lint.ts';
import { COMMAND_RULES } from '../../runbooks/format/lint/command-rules.ts';
import { parseRunbook } from '../../runbooks/format/parse.ts';

/** Returns a runbook of the system whose files can be changed. */
function findEditable(folder: DataFolder, system: string) {
  const entries = entriesOfSystem(folder, system);
  const entry = entries.find((one) => whyReadOnly(folder, one) === null);
  if (entry !== undefined) return entry;
  throw new EngineError('not-found', `System ${system} was not found, or is read-only.`, {
    hint: 'Select another one.',
  });
}

/** The setting of a draft that a person has seen. A new system gets a folder in `~/runbooks`. */
export function reviewedSetting(folder: DataFolder, { facts: { attachTo } }: Draft): SavingSetting {
  const entries = folder.library.list();
  const folderOf = (system: string): string =>
    attachTo === null
      ? join(homedir(), 'runbooks', system)
      : dirname(folder.added.originalOf(findEditable(folder, attachTo).path));
  return {
    author: currentAuthor(),
    taken: entries.flatMap(({ id, runbook }) => [id, runbook?.front.system].filter((name) => name != null)),
    isReviewed: true,
    into: ({ system, runbook }) => join(folderOf(system), `${runbook}${RUNBOOK_SUFFIX}`),
    proofs: folder.proofs.list(),
  };
}

export function reviewDraft(folder: DataFolder, draft: Draft): DraftReview {
  const setting = reviewedSetting(folder, draft);
  return reviewPlan(planSaving(draft, setting), setting.author.now);
}

/** Runbooks come last, so that a power failure cannot leave one without the files that it needs. */
const listFiles = ({ others, runbooks }: SavingPlan): (readonly [string, string])[] => [
  ...others,
  ...runbooks.map(({ path, text }) => [path, text] as const),
];

function refuseOverwriting({ created, runbooks }: SavingPlan): void {
  if (runbooks.some(({ path }) => created.includes(path) && !path.endsWith(RUNBOOK_SUFFIX)))
    throw new EngineError('usage', `A runbook file name must end in ${RUNBOOK_SUFFIX}.`, {
      hint: `Choose a name such as wiki${RUNBOOK_SUFFIX}.`,
    });
  const existing = created.find((path) => existsSync(path));
  if (existing !== undefined)
    throw new EngineError('refused', `The file ${existing} already exists.`, {
      hint: 'Choose a different name, or move the existing file.',
    });
}

/**
 * Only writes the files, also if they have errors.
 * @returns A function that undoes it.
 */
export function writePlannedFiles(plan: SavingPlan): () => void {
  refuseOverwriting(plan);
  return withDiskErrors('saving the runbook', () => writeAllOrNone(listFiles(plan)));
}

/** Returns a runbook that is added to this laptop and shares the plan's system file, if there is one. */
function findAddedSibling(folder: DataFolder, { system, runbooks }: SavingPlan) {
  const paths = runbooks.map(({ path }) => path);
  const added = folder.added.list().flatMap((addition) => addition.runbooks.map(({ path }) => path));
  const entries = entriesOfSystem(folder, system).filter(({ path }) => added.includes(path));
  const originalOf = ({ path }: { path: string }): string => folder.added.originalOf(path);
  const own = entries.find((entry) => paths.includes(originalOf(entry)));
  const isNew = paths.every((path) => !existsSync(path));
  return own ?? entries.find((entry) => isNew && dirname(originalOf(entry)) === dirname(paths[0] ?? ''));
}

/**
 * The runbooks of a system that this laptop has are signed again, unless other files have changed too. All others are
 * added and signed, because the user has just read them.
 * @throws EngineError `refused` if the draft has an error, a file is in the way, or the runbook is read-only
 */
export async function saveDraft(
  folder: DataFolder,
  draft: Draft,
  by: string,
  setting = { ...reviewedSetting(folder, draft), author: { ...currentAuthor(), owner: by } },
) {
  const plan = planSaving(draft, setting);
  const fault = reviewPlan(plan, setting.author.now).problems.find(({ severity }) => severity === 'error');
  if (fault !== undefined) throw new EngineError('refused', `Nothing was saved. ${fault.message}`, { hint: fault.fix });
  const paths = plan.runbooks.map(({ path }) => path);
  const result = { runbooks: plan.runbooks.map(({ id }) => id), system: plan.system, path: paths[0] ?? '' };
  const why = findReadOnlyReason(folder, result.path);
  if (why !== null) throw new EngineError('refused', 'This runbook is read-only.', { hint: why });

  const sibling = findAddedSibling(folder, plan);
  if (sibling !== undefined) {
    refuseOverwriting(plan);
    const files = new RunbookFileEditor(folder, sibling);
    for (const [path, text] of listFiles(plan)) files.edit(basename(path), () => text);
    return { ...result, isSigned: await files.save(by) };
  }
  const undo = writePlannedFiles(plan);
  try {
    const toSign = new Set(paths.map((path) => signPathOf(folder, path)));
    // A signature on a whole folder would also cover files that the user has not seen here.
    const own = [...toSign].filter((path) => paths.includes(path));
    for (const path of own) await signFiles(folder, planSigning(folder, [path]), by);
    return { ...result, isSigned: own.length === toSign.size };
  } catch (thrown) {
    undo();
    throw thrown;
  }
}

export function findReadOnlyReason(folder: DataFolder, path: string): string | null {
  const entry = folder.library.list().find((one) => one.path === path);
  return entry?.runbook == null ? null : whyReadOnly(folder, { ...entry, runbook: entry.runbook });
}

/** Their advice names fields that the form does not have. */
const ABOUT_THE_FORMAT = /^(?:shell|opaque-script|relative-path|kit-program|.*-unasserted)$/u;

const isShown = ({ severity, rule }: LintFinding): boolean =>
  severity === 'error' || (rule in COMMAND_RULES && !ABOUT_THE_FORMAT.test(rule));

function reviewRunbook({ path, text, ids, keyAt }: PlannedRunbook, { others }: SavingPlan, at: Date) {
  const onDisk = readBesideOnDisk(path);
  const readBeside = (file: string): Uint8Array | null => {
    const planned = others.get(join(dirname(path), file));
    return planned === undefined ? onDisk(file) : Buffer.from(planned);
  };
  const { findings, draft, origins } = parseRunbook(Buffer.from(text), path, readBeside);
  const advice = draft === null ? [] : lintDraft(draft, at).map((one) => mapFindingToSource(one, origins));
  const problems = [...findings, ...advice]
    .filter(isShown)
    .map(({ line, severity, message, fix }): DraftProblem => ({ key: keyAt(line), severity, message, fix }));
  const commands = (draft?.runbook.steps ?? []).flatMap(({ id, written, block }) => {
    const fields = written ?? block;
    return fields.kind === 'run' && !mayChangeAnything(fields) ? id : [];
  });
  const readOnlyCommands = [...ids].flatMap(([key, id]) => (commands.includes(id) ? key : []));
  return { problems, readOnlyCommands };
}

/** Lints the files of a draft before they are saved, and points each finding at its item. */
export function reviewPlan(plan: SavingPlan, at: Date): DraftReview {
  const reviews = plan.runbooks.map((runbook) => reviewRunbook(runbook, plan, at));
  const problems = [...plan.problems, ...reviews.flatMap((review) => review.problems)];
  // The runbooks of one document share steps.
  const distinct = new Map(problems.map((problem) => [`${problem.key} ${problem.message}`, problem]));
  const readOnlyCommands = reviews.flatMap((review) => review.readOnlyCommands);
  return { problems: [...distinct.values()], secrets: plan.secrets, readOnlyCommands };
}
