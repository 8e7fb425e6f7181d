/** Signs and rehearses a system that was added, and prints its status and what to do next. */
import {
  type AddedSystem,
  addSandboxArgs,
  lacksSandbox,
  nightlyAccessOf,
  SHARE_SNAPSHOT_KEY,
} from '../../contract/add-system.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { joinWithAnd } from '../../contract/wording.ts';
import { findExisting } from '../../engine/features/add-system/scan-production.ts';
import { planSigning, signFiles } from '../../engine/features/system-plan/save-plan.ts';
import { loadHome } from '../../engine/features/status/collect-home.ts';
import { printRow, printSinglePoints } from '../print-systems.ts';
import { offerSigning } from '../prove/print-kept.ts';
import type { AddContext } from './ask-source.ts';
import type { Draft } from './draft.ts';
import { toSystemJson } from '../system-json.ts';
import { printComparisons } from '../comparison-text.ts';
import { listComparisons } from '../../contract/comparison-view.ts';

async function sign({ session, options, dialog }: AddContext, added: AddedSystem): Promise<boolean> {
  if (options.sign !== true) return dialog !== null && options.yes !== true && offerSigning(dialog, added, options.by);
  const folder = await session.signing();
  await signFiles(folder, planSigning(folder, added.sign_paths), options.by);
  return true;
}

export async function finishSystem(
  context: AddContext,
  draft: Draft,
  saved: AddedSystem,
  signal: AbortSignal,
): Promise<ExitStatus> {
  const { session, options, withProgress } = context;
  const { terminal } = session;
  terminal.line(
    '',
    `Stored snapshot ${saved.snapshot}, and saved ${joinWithAnd(saved.files.map(({ path }) => path))}.`,
  );
  const signed = !signal.aborted && (await sign(context, saved));
  const mayRehearse = options.rehearse && !signal.aborted;
  const added = mayRehearse ? await withProgress((search) => draft.addition.rehearse(saved, search)) : saved;
  const { system, rehearsal } = added;
  const own = findExisting(session.writer(), system);
  const [row] = (await loadHome(session.reader(), Date.now(), own?.runbooks ?? [])).systems;
  const comparisons = row?.loadComparisons();
  terminal.document({
    ...added,
    signed,
    proposal: { ...draft.proposal, settings: draft.settings },
    status: row === undefined ? null : toSystemJson(row),
    comparisons,
  });
  printComparisons(session, system, listComparisons(comparisons));
  if (rehearsal?.problem != null) terminal.line('', terminal.paint('amber', rehearsal.problem));
  terminal.line('');
  if (row !== undefined) printRow(terminal, row);
  printSinglePoints(terminal, row?.single_points ?? []);
  printNextSteps(context, draft, added, signed);
  return row?.verdict === 'not-ready' || (rehearsal?.ok === false && rehearsal.run !== null) ? EXIT.bad : EXIT.good;
}

function printNextSteps({ session }: AddContext, draft: Draft, added: AddedSystem, signed: boolean): void {
  const { terminal, command } = session;
  const { system, runbook, rehearsal } = added;
  const next = (what: string, ...words: string[]): void => terminal.line('', `${what}, run:`, `  ${command(words)}`);
  if (rehearsal?.ok === false && rehearsal.run !== null)
    next('To see why the rehearsal stopped', 'status', rehearsal.run);
  if (lacksSandbox(draft.proposal, draft.settings))
    next('To rehearse the whole rebuild on a sandbox cluster', ...addSandboxArgs(system));
  else if (rehearsal?.ok !== true) next('To rehearse the rebuild', 'rehearse', runbook);
  if (!signed)
    terminal.line(
      '',
      'To sign the files after you have read them, run:',
      ...added.sign_paths.map((path) => `  ${command(['runbook', 'add', path, '--link', '--sign'])}`),
    );
  if (
    !session
      .writer()
      .people.list()
      .some(({ revoked_at }) => revoked_at === null)
  )
    next(
      'A live recovery requires an enrolled operator, and nobody is enrolled. To enroll yourself',
      'people',
      'enroll',
      'YOUR NAME',
      '--role',
      'operator',
    );
  for (const name of added.unsaved_credentials)
    next(
      `The nightly run needs ${name}, but it was not saved or has another value. To store it`,
      'credentials',
      'set',
      name,
      '--in',
      'vault',
    );
  if (draft.proposal.change !== 'extend') {
    if (draft.proposal.host !== null)
      next(`To refresh the snapshot every night with ${nightlyAccessOf(draft.proposal)}`, 'system', 'access', system);
    next('Snapshots cannot be opened without their key. To print key shares of it', ...SHARE_SNAPSHOT_KEY);
  }
}
