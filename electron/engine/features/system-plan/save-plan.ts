/** Saves a plan to the user's folder, and links it to this laptop. */
import { hash } from 'node:crypto';
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AddPlan } from '../../../contract/added-runbooks.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { rememberFiles, saveRunbook, withRunbooksLast } from '../../runbooks/authoring/save-runbook.ts';
import type { SystemPlan } from './system-plan.ts';
import { requireWritable } from '../../base/files/writable-text.ts';
import { parsePlanned, type Untried, writePlan } from './write-plan.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** @throws EngineError `refused` if the files would be invalid, for example if a name exceeds what the format allows. */
export function requireValidPlan(plan: SystemPlan): void {
  if (plan.replaces === null) requireWritable('your name (--by)', plan.author.owner);
  for (const [section, entries] of Object.entries({ ...plan.entries, ...plan.settings, steps: plan.steps }))
    requireWritable(`the value of ${section}`, entries);
  const fault = parsePlanned(plan.path, writePlan(plan)).findings.find(({ severity }) => severity === 'error');
  if (fault !== undefined) throw new EngineError('refused', `Nothing was saved. ${fault.message}`, { hint: fault.fix });
}

/** Saves all files or none. It can be called again to mark the steps that a rehearsal did not reach. */
export function savePlan(plan: SystemPlan, untried: Untried | null = null): void {
  const { runbook, beside } = writePlan(plan, untried);
  const changed = withRunbooksLast(beside).filter(([file, text]) => text !== plan.saved.get(file));
  if (changed.length === 0 && hash('sha256', runbook) === plan.replaces) return;
  const others = changed.map(([file, text]) => [join(dirname(plan.path), file), text] as const);
  plan.replaces = saveRunbook(plan.path, runbook, plan.replaces, Object.fromEntries(others));
  for (const [file, text] of changed) plan.saved.set(file, text);
}

/** Returns the paths of the files that the plan adds beside its runbook and system file, such as scripts. */
export function listNewFiles({ path, beside, saved }: SystemPlan): string[] {
  return [...beside.keys()].filter((file) => !saved.has(file)).map((file) => join(dirname(path), file));
}

export function requireWritableFolder(path: string): void {
  if (existsSync(path)) withDiskErrors('saving the system', () => accessSync(`${path}/.`, constants.W_OK));
  else requireWritableFolder(dirname(path));
}

interface SaveOptions {
  untried?: Untried;
  /** Records a changed runbook as an addition of its own, even if it was added before. */
  linksAgain?: boolean;
}

/** Saves and links all plans, or changes nothing. It does not sign them, because a signature means that someone has reviewed them. */
export async function saveAndLink(
  folder: DataFolder,
  systemPath: string,
  plans: readonly SystemPlan[],
  { untried, linksAgain = false }: SaveOptions = {},
): Promise<void> {
  const { added, library } = folder;
  const undo = rememberFiles([systemPath, ...plans.flatMap((plan) => [plan.path, ...listNewFiles(plan)])]);
  const digests = new Map(plans.map((plan) => [plan, plan.replaces]));
  const linked: SystemPlan[] = [];
  try {
    for (const plan of plans) savePlan(plan, untried);
    const listed = library.list().map(({ path }) => path);
    // A runbook in a folder from --runbooks is listed without being added. Adding it would duplicate its id.
    const addedPaths = added.list().flatMap(({ runbooks }) => runbooks.map(({ path }) => path));
    for (const plan of plans) {
      const { path, author, replaces } = plan;
      const isNew = !listed.includes(path);
      if (isNew || (linksAgain && addedPaths.includes(path) && replaces !== digests.get(plan)))
        await added.add({ path, digest: added.plan(path).digest, link: true, sign: false, by: author.owner });
      if (isNew) linked.push(plan);
    }
  } catch (thrown) {
    for (const { path, author } of linked) attempt(() => added.remove(path, author.owner));
    undo();
    throw thrown;
  }
}

/** Returns the path that `runbook add` signs: the runbook, or the folder that was added with it. */
export function signPathOf({ added }: DataFolder, path: string): string {
  return added.list().find(({ runbooks }) => runbooks.some((one) => one.path === path))?.from ?? path;
}

/** Captures the files as they are now, so that the signature covers exactly what the user is then shown. */
export function planSigning({ added }: DataFolder, paths: readonly string[]): AddPlan[] {
  return paths.map((path) => added.plan(path));
}

export async function signFiles(folder: DataFolder, plans: readonly AddPlan[], by: string): Promise<void> {
  for (const { from: path, digest } of plans)
    await folder.exclusively(() => folder.added.add({ path, digest, link: true, sign: true, by }));
}
