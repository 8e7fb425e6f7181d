/** Adds a system by reading production: scan, proposal, confirmation, then snapshot, checks and rehearsal. */
import { type AddedSystem, settingsProblem, uncoveredData } from '../../contract/add-system.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import type { ExitStatus } from '../../contract/exit-codes.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import type { BackupSearch } from '../../engine/features/add-system/found-backups.ts';
import { SystemAddition } from '../../engine/features/add-system/system-addition.ts';
import { askBackups, askOpenQuestions, confirmSettings } from '../add-system/ask-settings.ts';
import { type AddContext, scanSource } from '../add-system/ask-source.ts';
import { Draft, type WithProgress } from '../add-system/draft.ts';
import { finishSystem } from '../add-system/finish.ts';
import {
  accessOptionsOf,
  type AddOptions,
  findData,
  flagOf,
  optionsOf,
  readSandbox,
  splitPair,
  withAddOptions,
  withOptions,
} from '../add-system/options.ts';
import { printProposal } from '../add-system/print-proposal.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { Dialog } from '../prove/dialog.ts';
import { openBackup } from '../prove/open-backup.ts';
import { withProgressLine } from '../prove/print-restore-test.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { pickCheck } from '../../contract/check-settings.ts';
import { acceptsUnverified, askHealthCheck } from '../add-system/ask-health-check.ts';
import { readNamedSecret } from '../secret-input.ts';

export function systemAddCommand(): CliCommand {
  return withAddOptions(new CliCommand('add'))
    .description('add a system by reading its server, cluster or Compose file, or add a backup to one')
    .argument('<system>', 'name of a new system, or of one to upgrade or extend')
    .note(
      'Production is only read. Without a terminal and without --yes, the proposal is printed and nothing is added.',
    )
    .example('blackstart system add shop --from ssh://root@shop.example.com --backups /mnt/nas/shop')
    .handle((session, name: string, options: AddOptions) => {
      if (!/^\s*\P{L}*[a-z]/iu.test(name.normalize('NFKD')))
        throw new EngineError('usage', 'The system name must contain a letter from A to Z.', {
          hint: 'Use a name such as shop.',
        });
      for (const flag of ['exclude', 'backupFor', 'notNeeded'] as const)
        for (const pair of options[flag]) splitPair(flagOf(flag), pair);
      if (options.sandbox !== undefined) readSandbox(options.sandbox);
      session.shareFolder();
      return interruptible(['SIGINT', 'SIGTERM', 'SIGHUP'], (signal) =>
        addSystem(contextOf(session, options, signal), name, signal),
      );
    });
}

function contextOf(session: Session, options: AddOptions, signal: AbortSignal): AddContext {
  const by = options.by ?? accountName();
  const withProgress: WithProgress = (work) =>
    withProgressLine(session, (onProgress, pause) => {
      const unlock: BackupSearch['unlock'] = (source, typed, onRecognised) => {
        pause();
        return openBackup(session, source, signal, typed, onRecognised);
      };
      return work({ by, signal, onProgress, unlock, onPrompt: pause });
    });
  const dialog = isInteractiveSession(session) ? new Dialog(session, signal) : null;
  return { session, options: { ...options, by }, dialog, withProgress };
}

async function addSystem(context: AddContext, name: string, signal: AbortSignal): Promise<ExitStatus> {
  const { session, options, withProgress } = context;
  let addition: SystemAddition | undefined;
  let draft: Draft | undefined;
  let added: AddedSystem | undefined;
  try {
    const started = (addition = new SystemAddition(session.writer(), await scanSource(context, name)));
    await withProgress((search) => started.start(search));
    draft = new Draft(session, options, addition, withProgress);
    await fillDraft(context, draft);
    added = await confirmAndAdd(context, draft, signal);
    return await finishSystem(context, draft, added, signal);
  } catch (thrown) {
    if (added !== undefined) throw thrown;
    if (draft !== undefined && context.dialog !== null && options.yes !== true) printAnswers(session, name, draft);
    if (!signal.aborted && !(thrown instanceof QuestionCancelled)) throw thrown;
    throw new EngineError('waiting', 'The command was cancelled, and nothing was added.', {
      hint: 'Run it again to add the system.',
    });
  } finally {
    addition?.forget();
  }
}

async function fillDraft({ session, options, dialog }: AddContext, draft: Draft): Promise<void> {
  const asker = options.yes === true ? null : dialog;
  // The options are checked before the slow restore tests, and applied again over what those propose.
  draft.settings = withOptions(draft.proposal, draft.settings, options);
  const pairs = options.backupFor
    .map((pair) => splitPair('--backup-for', pair))
    .map(([data, path]) => [findData(draft.proposal, data), path] as const);
  const token = await readNamedSecret(
    { env: options.checkTokenEnv, file: options.checkTokenFile },
    'The token of the health check',
    session,
  );
  if (token !== null) draft.addition.useToken(token);
  const lacksUrl = draft.settings.check === 'page' && options.healthCheck === undefined;
  const problem = settingsProblem(
    draft.proposal,
    lacksUrl ? { ...draft.settings, ...pickCheck(draft.proposal.settings) } : draft.settings,
  );
  if (problem !== null)
    throw new EngineError('usage', 'An option is invalid, so nothing was added.', { hint: problem });
  if (options.replaceBackup === true) draft.addition.reopen(pairs.map(([id]) => id));
  draft.addition.findSandbox();
  draft.addition.findDependencies();
  if (options.backups !== undefined) await draft.search(options.backups);
  else if (pairs.length === 0 && uncoveredData(draft.proposal, draft.settings).length > 0)
    await (asker === null ? draft.search([]) : askBackups(asker, draft));
  for (const [id, path] of pairs) await draft.cover(id, path);
  draft.settings = withOptions(draft.proposal, draft.settings, options);
  if (lacksUrl) {
    const url = await draft.withProgress((search) => draft.addition.findPageUrl(search));
    draft.settings = { ...draft.settings, url };
  }
  if (asker !== null) await askOpenQuestions(asker, draft);
}

async function confirmAndAdd(
  { session, options, dialog }: AddContext,
  draft: Draft,
  signal: AbortSignal,
): Promise<AddedSystem> {
  const add = (): Promise<AddedSystem> => draft.withProgress((search) => draft.addition.add(search));
  if (dialog === null || options.yes === true) {
    printProposal(session.terminal, draft.proposal, draft.settings);
    if (options.yes === true) return add().catch((thrown: unknown) => withFlagHint(thrown, draft));
    session.terminal.document({ proposal: { ...draft.proposal, settings: draft.settings } });
    throw new EngineError('waiting', 'Nothing was added, because the proposal is not confirmed.', {
      hint: 'Add --yes to accept it.',
    });
  }
  for (let isShown = false; ;) {
    await confirmSettings(dialog, draft, isShown);
    try {
      return await add();
    } catch (thrown) {
      if (!(thrown instanceof EngineError) || signal.aborted) throw thrown;
      isShown = thrown.reason !== 'unverified-text';
      if (isShown) dialog.say(describeError(thrown));
      else if (!(await acceptsUnverified(dialog, draft, thrown.message))) await askHealthCheck(dialog, draft);
    }
  }
}

/** Without a selected backup no text can be verified, so the backup is what needs fixing first. */
function withFlagHint(thrown: unknown, { proposal, settings }: Draft): never {
  if (!(thrown instanceof EngineError) || thrown.reason !== 'unverified-text') throw thrown;
  const uncovered = uncoveredData(proposal, settings);
  const item = uncovered.find(({ choices }) => choices.some(({ is_match }) => is_match)) ?? uncovered[0];
  const ofBackup =
    item === undefined ? '' : `No backup is selected for ${item.id}. Select one with --backup-for ${item.id}=PATH. `;
  throw new EngineError(thrown.code, `Nothing was added. ${thrown.message}`, {
    reason: thrown.reason,
    hint: `${ofBackup}Use --health-check and --expect to name a page and a text from the data, or add --accept-unverified-text.`,
  });
}

function printAnswers({ terminal, command }: Session, name: string, draft: Draft): void {
  const backups = draft.locations.length === 0 ? [] : ['--backups', ...new Set(draft.locations)];
  const answers = [...optionsOf(draft.proposal, draft.settings), ...backups];
  if (answers.length === 0) return;
  const line = command(['system', 'add', name, ...accessOptionsOf(draft.options), ...answers]);
  terminal.progress('', 'To continue later with the same answers, run:', `  ${line}`);
}
