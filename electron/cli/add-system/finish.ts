/** Signs and rehearses the systems that were added, schedules the nightly test, and prints their status. */
import { findSetupStep, printNextStep, type NextStep } from '../setup-step.ts';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { type AddedServer, listChanged } from '../../contract/add-server.ts';
import { type AddedSystem, lacksSandbox } from '../../contract/add-system.ts';
import { listComparisons, listDifferences } from '../../contract/comparison-view.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { joinWithAnd, pluralize, systemName } from '../../contract/wording.ts';
import { loadHome } from '../../engine/features/status/collect-home.ts';
import type { JudgedSystem } from '../../engine/features/status/system-row.ts';
import { planSigning, signFiles } from '../../engine/features/system-plan/save-plan.ts';
import { printComparisons } from '../comparison-text.ts';
import { paintAnswer, printRow } from '../print-systems.ts';
import { printFindings, addServerArgs } from '../print-findings.ts';
import { toSystemJson } from '../system-json.ts';
import { scheduleNightly, proposeNightly } from '../../engine/features/add-system/nightly-offer.ts';
import { findingsFor } from '../../contract/findings.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Dialog } from '../prove/dialog.ts';
import type { FinishContext } from './context.ts';
import type { ServerDraft, Draft } from './draft.ts';
import { offerSandbox } from './ask-sandbox.ts';
import { sandboxServerOf } from './options.ts';
import { addImageArgs, addSandboxArgs, shareSandboxArgs } from '../../contract/setup-commands.ts';
import type { Session } from '../session.ts';

/** The confirmation of a whole server says that it signs. The three files of one system are shown first. */
async function sign({ session, options, dialog }: FinishContext, systems: readonly AddedSystem[]): Promise<boolean> {
  const [first] = systems;
  if (first === undefined) return false;
  if (options.sign !== true) {
    if (dialog === null || options.yes === true) return false;
    if (options.all !== true) return offerSigning(dialog, first, options.by);
  }
  const paths = new Set(systems.flatMap((added) => added.sign_paths));
  try {
    const folder = await session.signing();
    await signFiles(folder, planSigning(folder, [...paths]), options.by);
    return true;
  } catch (thrown) {
    if (options.sign === true || !(thrown instanceof EngineError)) throw thrown;
    dialog?.say(describeError(thrown));
    return false;
  }
}

/** The systems are saved by now, so an unsuitable server only prevents their rehearsal. Returns false in that case. */
async function selectSandbox(context: FinishContext, { systems }: AddedServer): Promise<boolean> {
  const { session, options } = context;
  const given = sandboxServerOf(options);
  const isAsked = options.yes !== true && options.rehearse === true;
  if (systems.length === 0 || (given === undefined && !isAsked)) return true;
  try {
    await offerSandbox(
      context,
      systems.map(({ system }) => system),
      given,
    );
    return true;
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    session.terminal.progress(describeError(thrown));
    return false;
  }
}

function describeSaved({ systems }: AddedServer): string {
  const [first, second] = systems;
  if (first === undefined) return 'No new system was added.';
  const paths = joinWithAnd(systems.flatMap(({ files }) => files.map(({ path }) => path)));
  if (first.snapshot === null) return `Saved ${paths}.`;
  if (second !== undefined)
    return `Stored the snapshots and files of ${pluralize(systems.length, 'system', 'systems')}.`;
  return `Stored snapshot ${first.snapshot}, and saved ${paths}.`;
}

function schedule({ session, options, withProgress }: FinishContext) {
  const files = {
    runbooks: (options.runbooks ?? []).map(session.path),
    devicePassphraseFile: options.devicePassphraseFile && session.path(options.devicePassphraseFile),
    vaultPassphraseFile: options.vaultPassphraseFile && session.path(options.vaultPassphraseFile),
  };
  return withProgress((search) => scheduleNightly(session.writer(), search, files));
}

/** Among several systems, those that are ready take one line each. */
function printResults({ session, options }: FinishContext, added: AddedServer, rows: readonly JudgedSystem[]): void {
  const { terminal } = session;
  const brief = rows.filter(({ verdict }) => options.all === true && verdict === 'ready');
  for (const { system, depends_on: names } of added.linked)
    terminal.line(`${systemName(system)} now depends on ${joinWithAnd(names.map(systemName))}.`);
  if (added.with_new_sandbox !== undefined)
    terminal.line(`Saved the sandbox cluster of ${joinWithAnd(added.with_new_sandbox.map(systemName))}.`);
  if (brief.length > 0) terminal.line('');
  for (const row of brief) terminal.line(`${systemName(row.system)}: ${paintAnswer(terminal, row)}. ${row.because}`);
  for (const row of rows.filter((one) => !brief.includes(one))) {
    const { rehearsal, notes = [] } = added.systems.find(({ system }) => system === row.system) ?? {};
    terminal.line('');
    printRow(terminal, row, row.findings);
    if (rehearsal?.problem != null && rehearsal.differences === undefined)
      terminal.line(terminal.paint('amber', `  ${rehearsal.problem}`));
    for (const { tone, text } of notes) terminal.line(terminal.paint(tone, `  ${text}`));
    const comparisons = listComparisons(row.loadComparisons());
    if (options.all !== true || listDifferences(comparisons).length > 0)
      printComparisons(session, row.system, comparisons);
  }
  for (const { name, problem } of added.failed)
    terminal.line('', terminal.paint('red', `${name} was not added. ${problem}`));
}

export type Finished = Awaited<ReturnType<typeof finishAdding>>;

/** Without a source there is no `draft`, and the systems were rehearsed when they were saved. */
export async function finishAdding(
  context: FinishContext,
  saved: AddedServer,
  { wantsNightly, draft }: { wantsNightly: boolean; draft?: ServerDraft },
  signal: AbortSignal,
) {
  const { session, options, withProgress } = context;
  const { terminal } = session;
  terminal.line('', describeSaved(saved));
  const signed = !signal.aborted && (await sign(context, saved.systems));
  const isPlaced = draft === undefined || signal.aborted || (await selectSandbox(context, saved));
  const hasWork = saved.systems.length + listChanged(saved).length > 0;
  const mayRehearse = isPlaced && options.rehearse === true && hasWork;
  const rehearsed = draft ? await withProgress((search) => draft.addition.finish(saved, mayRehearse, search)) : saved;
  const added = wantsNightly && !signal.aborted ? { ...rehearsed, nightly: await schedule(context) } : rehearsed;
  const home = await loadHome(session.reader(), Date.now());
  const rowOf = ({ system }: { system: string }) => home.systems.find((row) => row.system === system);
  const systems = added.systems.map((one) => {
    const row = rowOf(one);
    return { ...one, status: row === undefined ? null : toSystemJson(row), comparisons: row?.loadComparisons() };
  });
  const site = draft?.proposal.server;
  const servers = home.servers?.filter(({ server }) => server === site) ?? [];
  const results = options.all === true || systems.length > 1 ? { systems } : { ...systems[0], systems: undefined };
  const names = [...added.systems.map(({ system }) => system), ...listChanged(added)];
  const rows = names.flatMap((system) => rowOf({ system }) ?? []);
  printResults(context, added, rows);
  const ofServer = home.all_findings.filter(({ server }) => server !== undefined && server === site);
  printFindings(session, findingsFor('proposal', [...rows.flatMap((row) => row.findings), ...ofServer]), home);
  printNightlyResult(session, added);
  printNextStep(
    session,
    findStepAfterAdding(context, draft?.selected ?? [], added, signed) ?? findSetupStep(session.reader(), home),
  );
  const isBad = added.systems.some((one) => rowOf(one)?.verdict === 'not-ready' || hasStopped(one));
  const status: ExitStatus = isBad || !isPlaced || added.failed.length > 0 ? EXIT.bad : EXIT.good;
  return { json: { ...added, ...results, signed, servers }, status };
}

/**
 * Shows the files and offers to sign them. The signature covers exactly the bytes that were shown.
 * @returns whether the files were signed
 */
async function offerSigning(
  dialog: Dialog,
  { sign_paths: paths, files }: Pick<AddedSystem, 'sign_paths' | 'files'>,
  by: string,
): Promise<boolean> {
  const { session } = dialog;
  // Signing a folder would cover more files than are shown here.
  if (!paths.every((path) => files.some((file) => file.path === path))) return false;
  try {
    const folder = await session.signing();
    const plans = planSigning(folder, paths);
    for (const file of files) {
      session.terminal.line(`\n${session.terminal.paint('bold', file.path)}`, '');
      for (const line of readFileSync(file.path, 'utf8').trimEnd().split(/\r?\n/u))
        session.terminal.line(`  ${line}`.trimEnd());
    }
    const covered = new Set(plans.flatMap((plan) => plan.files.map(({ path }) => path)));
    const others = [...covered].filter((name) => !files.some((one) => basename(one.path) === name));
    if (others.length > 0) dialog.say(`\nThe signature also covers ${others.join(', ')}.`);
    await dialog.discardTypedLines();
    const these = files.length === 2 ? 'both files' : 'these files';
    if (!(await dialog.agrees(`\nSign ${these} as ${by}, confirming that you have reviewed them?`, false)))
      return false;
    await signFiles(folder, plans, by);
    return true;
  } catch (thrown) {
    if (thrown instanceof EngineError) dialog.say(describeError(thrown));
    else if (!(thrown instanceof QuestionCancelled)) throw thrown;
    return false;
  }
}

// Ends `system add` with the one step that is most urgent. `status` then names the one after it.

const hasStopped = ({ rehearsal }: AddedSystem): boolean =>
  rehearsal?.ok === false && rehearsal.run !== null && rehearsal.differences === undefined;

function listRehearsalSteps(
  { options }: FinishContext,
  drafts: readonly Draft[],
  systems: readonly AddedSystem[],
): NextStep[] {
  const lacking = drafts.flatMap((draft) =>
    lacksSandbox(draft.proposal, draft.settings) ? draft.addition.system : [],
  );
  const sandboxes =
    lacking.length > 1 ? [shareSandboxArgs(options.from ?? '', options.kubeconfig)] : lacking.map(addSandboxArgs);
  const withoutImage = drafts.flatMap(({ addition }) => (addition.findMissingImage() === null ? [] : addition.system));
  const due = systems.filter(({ system, rehearsal }) => rehearsal?.ok !== true && !lacking.includes(system));
  const names = due.map(({ system, runbook }) => (due.length === 1 ? runbook : system));
  const what = due.some(({ snapshot }) => snapshot === null) ? 'restore' : 'rebuild';
  return [
    { why: 'To choose a sandbox cluster for rehearsing the whole rebuild', commands: sandboxes },
    { why: 'To add the image of the database for rehearsals', commands: withoutImage.map(addImageArgs) },
    { why: `To rehearse the ${what}`, commands: names.length === 0 ? [] : [['rehearse', ...names]] },
  ];
}

function printNightlyResult(session: Session, { nightly, systems }: AddedServer): void {
  const { terminal, command } = session;
  if (nightly !== null) {
    const { is_scheduled: isScheduled, at } = proposeNightly(session.writer());
    const result = isScheduled ? `is scheduled for ${at}` : 'could not be scheduled';
    const warning = isScheduled && nightly.problems.length > 0 ? ', but it may fail' : '';
    const problems = nightly.problems.map((problem) => terminal.paint('amber', `  ${problem}`));
    terminal.line('', `The nightly test ${result}${warning}.`, ...problems);
  }
  for (const name of new Set(systems.flatMap((one) => one.unsaved_credentials))) {
    const store = command(['credentials', 'set', name, '--in', 'vault']);
    const text = `The nightly run needs ${name}, but it was not saved or has another value. To store it, run: ${store}`;
    terminal.line(terminal.paint('amber', text));
  }
}

function findStepAfterAdding(
  context: FinishContext,
  selected: Draft[],
  added: AddedServer,
  signed: boolean,
): NextStep | undefined {
  const { via = '', identity = '', sudo = false } = context.options;
  const { systems } = added;
  const drafts = selected.filter(({ addition }) => systems.some(({ system }) => system === addition.system));
  const unsigned = signed ? [] : systems.flatMap((one) => one.sign_paths);
  const steps: NextStep[] = [
    ...systems.filter(hasStopped).map(({ system, rehearsal }) => ({
      why: `To see why the rehearsal of ${systemName(system)} did not pass`,
      commands: [['status', rehearsal?.run ?? '']],
    })),
    {
      why: 'To sign the files after you have read them',
      commands: unsigned.map((path) => ['runbook', 'add', path, '--link', '--sign']),
    },
    ...added.next_servers.map(({ host, from, needed_by: clients }) => ({
      why: `${host} is needed by ${joinWithAnd(clients)}, and is not protected. To add that server`,
      commands: [addServerArgs({ from, via, identity, sudo })],
    })),
    ...listRehearsalSteps(context, drafts, systems),
  ];
  return steps.find(({ commands }) => commands.length > 0);
}
