/** Adds a server or one system by reading production: scan, proposal, confirmation, then snapshots, checks and rehearsal. */
import type { AddedServer } from '../../contract/add-server.ts';
import { uncoveredData } from '../../contract/add-system.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import type { ExitStatus } from '../../contract/exit-codes.ts';
import { acceptsUnverified, askHealthCheck } from '../add-system/ask-health-check.ts';
import { scanSource } from '../add-system/ask-source.ts';
import { cancelled, confirmDraft, notConfirmed } from '../add-system/confirm.ts';
import { type Draft, ServerDraft } from '../add-system/draft.ts';
import { fillDraft } from '../add-system/fill-draft.ts';
import { finishAdding } from '../add-system/finish.ts';
import {
  accessOptionsOf,
  type AddOptions,
  optionsOf,
  refuseSourceOptions,
  requireValidObjectives,
  requireValidOptions,
  withAddOptions,
} from '../add-system/options.ts';
import { toProposalJson } from '../add-system/proposal-json.ts';
import { printDraft } from '../add-system/print-server.ts';
import { CliCommand, givenFlags } from '../cli-command.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Session } from '../session.ts';
import { type AddContext, contextOf } from '../add-system/context.ts';
import { testPaths } from '../prove/test-paths.ts';
import { splitList } from '../../contract/system-answers.ts';
import { findExisting } from '../../engine/features/add-system/scan-production.ts';
import { placeSystem, systemIdOf } from '../../engine/features/system-plan/own-systems.ts';
import { ensureSnapshotKey } from '../../engine/features/refresh/snapshot-key.ts';
import { actorName } from '../keys-input.ts';
import { resolveServerPart } from '../../engine/data-folder/open/server-parts.ts';

export function systemAddCommand(): CliCommand {
  const command = withAddOptions(new CliCommand('add'));
  return command
    .description(
      'add a server, a cluster or one system from production or from its backups, or add a backup to a system',
    )
    .argument('[system]', 'name of a new system, or of one to upgrade or extend')
    .note(
      'Production is only read. Without a terminal and without --yes, the proposal is printed and nothing is added.\nWith --all and no --from, a lost server is added from a backup of its root.\nWith a name, --backups and no --from, a new system only restores data.\nWith --all, the values of --backup-for, --exclude and --not-needed start with the system, as in shop/uploads=PATH.',
    )
    .example('blackstart system add --all --from ssh://root@app1.example.com --backups /mnt/nas/restic')
    .handle((session, typed: string | undefined) => {
      const options = command.optsWithGlobals<AddOptions>();
      requireValidOptions(typed, options);
      session.shareFolder();
      return interruptible(STOP_SIGNALS, (signal) => {
        const { backups, from, yes } = options;
        const name =
          typed === undefined || from !== undefined ? typed : resolveServerPart(session.writer().library, typed);
        if (name === undefined || backups === undefined || from !== undefined || hasSource(session, name))
          return addSystems(contextOf(session, options, signal), name ?? '', signal);
        refuseSourceOptions(givenFlags(command));
        requireValidObjectives(options);
        // A name that is in use is refused before the restore tests, which can take hours.
        if (yes) placeSystem(session.writer(), name, session.path(options.into ?? '.'));
        const dependsOn = options.dependsOn.flatMap(splitList);
        return testPaths(
          session,
          backups,
          { ...options, name, dependsOn, judgesSystem: true, ...(yes && { save: true, acceptsDefaults: true }) },
          signal,
        );
      });
    });
}

const hasSource = (session: Session, name: string): boolean =>
  findExisting(session.writer(), systemIdOf(name))?.definition.snapshot !== undefined;

async function addSystems(context: AddContext, name: string, signal: AbortSignal): Promise<ExitStatus> {
  const { session, options, withProgress } = context;
  let draft: ServerDraft | undefined;
  let added: AddedServer | undefined;
  try {
    draft = new ServerDraft(session, options, await scanSource(context, name), withProgress);
    // A locked credential store must be reported before the restore tests, which can take hours.
    if (options.yes === true) await ensureSnapshotKey(session.writer(), actorName(options.by));
    await fillDraft(context, draft);
    added = await confirmAndAdd(context, draft, signal);
    const proposal = toProposalJson(draft);
    const { json, status } = await finishAdding(context, added, { wantsNightly: draft.wantsNightly, draft }, signal);
    session.terminal.document({ ...json, ...proposal });
    return status;
  } catch (thrown) {
    if (added !== undefined) throw thrown;
    const named = context.dialog !== null && options.yes !== true ? draft?.named : undefined;
    if (named !== undefined) printAnswers(session, name, named);
    if (!signal.aborted && !(thrown instanceof QuestionCancelled)) throw thrown;
    throw cancelled();
  } finally {
    draft?.addition.forget();
  }
}

async function confirmAndAdd(
  { session, options, dialog }: AddContext,
  draft: ServerDraft,
  signal: AbortSignal,
): Promise<AddedServer> {
  const { selected, proposal } = draft;
  const add = (): Promise<AddedServer> => draft.withProgress((search) => draft.addition.add(search));
  const isSettled = selected.length === 0 && proposal.findings.every(({ decision }) => decision === undefined);
  if (options.yes === true || isSettled) {
    printDraft(session.terminal, draft);
    return add().catch((thrown: unknown) => withFlagHint(thrown, draft));
  }
  if (dialog === null) {
    printDraft(session.terminal, draft);
    session.terminal.document(toProposalJson(draft));
    throw notConfirmed();
  }
  for (let isShown = false; ;) {
    await confirmDraft(dialog, draft, isShown);
    try {
      return await add();
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || signal.aborted) throw thrown;
      isShown = thrown.reason !== 'unverified-text';
      const { doubted } = draft;
      if (isShown || doubted === undefined) dialog.say(describeError(thrown));
      else if (!(await acceptsUnverified(dialog, doubted, thrown.message))) await askHealthCheck(dialog, doubted);
    }
  }
}

/** Without a selected backup no text can be verified, so the backup is what needs fixing first. */
function withFlagHint(thrown: unknown, { doubted }: ServerDraft): never {
  if (!(thrown instanceof EngineError) || thrown.reason !== 'unverified-text' || doubted === undefined) throw thrown;
  const uncovered = uncoveredData(doubted.proposal, doubted.settings);
  const item = uncovered.find(({ choices }) => choices.some(({ is_match }) => is_match)) ?? uncovered[0];
  const ofBackup =
    item === undefined ? '' : `No backup is selected for ${item.id}. Select one with --backup-for ${item.id}=PATH. `;
  throw new EngineError(thrown.code, `Nothing was added. ${thrown.message}`, {
    reason: thrown.reason,
    hint: `${ofBackup}Use --health-check and --expect to name a page and a text from the data, or add --accept-unverified-text.`,
  });
}

function printAnswers({ terminal, command }: Session, name: string, draft: Draft): void {
  const { locations, options } = draft.server;
  const backups = locations.length === 0 ? [] : ['--backups', ...new Set(locations)];
  const answers = [...optionsOf(draft.proposal, draft.settings), ...backups];
  if (answers.length === 0) return;
  const line = command(['system', 'add', name, ...accessOptionsOf(options), ...answers]);
  terminal.progress('', 'To continue later with the same answers, run:', `  ${line}`);
}
