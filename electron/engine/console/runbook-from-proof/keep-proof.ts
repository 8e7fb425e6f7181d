/** Makes a runbook of a proof: tries its checks, rehearses its commands, saves it and adds it to the library. */
import { accessSync, constants, lstatSync, mkdirSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { formatCommand } from '../../../contract/describe-assertion.ts';
import { EngineError } from '../../../contract/errors.ts';
import { holdsNow, type KeptRunbook } from '../../../contract/proposed-check.ts';
import { shorten, toId } from '../../runbooks/authoring/runbook-text.ts';
import { saveRunbook } from '../../runbooks/authoring/save-runbook.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { BACKUP_SECRET } from '../../proof/backup/probe-for.ts';
import { RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { parseRunbook } from '../../runbooks/format/parse.ts';
import { KEY_PASSPHRASE } from './plan-input.ts';
import { toAssertions } from './propose-checks.ts';
import { refusePinnedSnapshot } from './refuse-pinned.ts';
import { notRehearsed, type Rehearsed, rehearseDraft } from './rehearse-draft.ts';
import type { PlannedStep, RestorePlan } from './restore-plan.ts';
import { type ChecksRequest, tryChecks } from './try-checks.ts';
import { CHECK_ID, planRestore, type RunbookContent, writeRunbook } from './write-runbook.ts';
import { isProven } from '../../../contract/nightly.ts';

export interface KeepRequest extends ChecksRequest {
  name: string;
  /** The person's own folder. */
  into: string;
  /** Default: who made the proof. */
  by?: string | undefined;
  /** False leaves every command untried. */
  rehearse?: boolean | undefined;
  onStage?: ((stage: string) => void) | undefined;
}

/** @throws EngineError `refused` when the file or the id is taken */
export function placeRunbook(
  { library }: DataFolder,
  name: string,
  into: string,
): { id: string; system: string; path: string } {
  const system = toId(name, 'backup');
  const [id, path] = [`${system}-restore`, resolve(into, `${system}${RUNBOOK_SUFFIX}`)];
  const hint = 'Choose another name. Nothing was overwritten.';
  if (withDiskErrors('saving the runbook', () => lstatSync(path, { throwIfNoEntry: false })) !== undefined)
    throw new EngineError('refused', `The file ${path} already exists.`, { hint });
  const owner = library.list().find((entry) => entry.id === id && entry.path !== path);
  if (owner !== undefined)
    throw new EngineError('refused', `The runbook ${id} already exists: ${owner.path}.`, { hint });
  return { id, system, path };
}

/** The runbook is linked and not signed: a signature says that a person has read it. */
export async function keepProof(folder: DataFolder, request: KeepRequest): Promise<KeptRunbook> {
  const { by = request.proof.by, into } = request;
  const { engine, source } = request.proof.backup;
  if (engine === null || !isProven(request.proof.outcome))
    throw new EngineError('refused', 'This backup is not proven, so no runbook is saved.', {
      hint: 'Prove a copy that restores.',
    });
  const { id, system, path } = placeRunbook(folder, request.name, into);
  withDiskErrors('saving the runbook', () => {
    mkdirSync(into, { recursive: true });
    accessSync(into, constants.W_OK);
  });
  request.onStage?.('Trying the checks on the newest copy');
  const tried = await tryChecks(folder, request, { by, runbook: id });
  refusePinnedSnapshot(tried.proof, tried.questions);
  const content: RunbookContent = {
    ...tried,
    id,
    system,
    engine,
    into: resolve(into),
    name: shorten(request.name.replace(/[\p{C}{}]/gu, ' '), 100) || system,
    owner: by,
    now: new Date(tried.proof.ended_at),
    counts: toAssertions(
      request.proof,
      request.checks.filter((check) => check.ticked && check.kind === 'rows' && holdsNow(check)),
    ),
    hasPassphrase: (request.passphrase ?? source.passphrase_file ?? source.passphrase_env) !== undefined,
  };
  const plan = planRestore(content);
  requireValid(writeRunbook(content, plan, new Set(), null), path);
  const { worked, untried, rehearsal } = await folder.exclusively(() =>
    rehearsePlan(folder, request, content, plan, basename(path)),
  );
  if (request.signal?.aborted === true)
    throw new EngineError('refused', 'It was stopped, and nothing was saved.', {
      hint: 'Save again when you have the time.',
    });
  await folder.exclusively(async () => {
    saveRunbook(path, writeRunbook(content, plan, new Set(worked.keys()), untried), null);
    await folder.added.add({ path, digest: folder.added.plan(path).digest, link: true, sign: false, by });
  });
  const { runbook } = folder.library.find(path);
  const [result] = folder.readiness.recordProof(runbook, CHECK_ID, tried.proof).checks;
  return {
    id,
    path,
    untried,
    rehearsal,
    title: runbook.front.title,
    steps: plan.steps.map((step) => ({
      id: step.id,
      title: step.title,
      command: commandOf(step),
      tried: worked.has(step.id),
      took_ms: worked.get(step.id) ?? null,
    })),
    proof: tried.proof,
    good_until: isProven(tried.proof.outcome) ? (result?.expires_at ?? null) : null,
  };
}

/** A limit or a name can be more than the format takes. */
function requireValid(text: string, path: string): void {
  const fault = parseRunbook(Buffer.from(text), path).findings.find(({ severity }) => severity === 'error');
  if (fault !== undefined) throw new EngineError('refused', `Nothing was saved. ${fault.message}`, { hint: fault.fix });
}

/** The text is that of a success, so that a rehearsal that succeeds is one of the very bytes that are saved. */
async function rehearsePlan(
  folder: DataFolder,
  request: KeepRequest,
  content: RunbookContent,
  plan: RestorePlan,
  file: string,
): Promise<Rehearsed> {
  if (plan.cannotRehearse !== undefined) return notRehearsed(plan.cannotRehearse);
  if (request.rehearse === false) return notRehearsed('The rehearsal was declined.');
  request.onStage?.('Rehearsing the commands of the runbook');
  const { passphrase, signal = new AbortController().signal } = request;
  const programs = new Set(plan.steps.filter(({ modes }) => modes === undefined).map(({ id }) => id));
  const byHand =
    programs.size === plan.steps.length ? null : 'A rehearsal leaves out what a person does on the real server.';
  const name = content.proof.backup.source.key_file === undefined ? BACKUP_SECRET : KEY_PASSPHRASE;
  const typed = passphrase === undefined ? null : { name, value: Buffer.from(passphrase).toString('utf8') };
  const rehearsed = await rehearseDraft(folder, {
    file,
    text: writeRunbook(content, plan, programs, byHand),
    by: content.owner,
    typed,
    signal,
  });
  return { ...rehearsed, untried: rehearsed.untried ?? byHand };
}

function commandOf(step: PlannedStep): string {
  if ('confirm' in step) return '';
  const { run = [], pipe = [run], stdin } = step;
  const show = (word: string): string => (/[\s"']/u.test(word) ? formatCommand([word]) : word);
  const input = stdin !== undefined && 'file' in stdin ? ` < ${stdin.file}` : '';
  return pipe.map((argv, index) => `${argv.map(show).join(' ')}${index === 0 ? input : ''}`).join(' | ');
}
