/** Applies the options of `system add` to the selected systems, and searches for their backups. */
import type { ProposedBackup } from '../../contract/add-server.ts';
import { settingsProblem, uncoveredData } from '../../contract/add-system.ts';
import { pickCheck } from '../../contract/check-settings.ts';
import { EngineError } from '../../contract/errors.ts';
import { readNamedSecret } from '../secret-input.ts';
import type { Session } from '../session.ts';
import { namesSnapshot } from './outside-options.ts';
import { askBackups, askOpenQuestions, offerProposedBackups } from './ask-settings.ts';
import type { AddContext } from './context.ts';
import type { Draft, ServerDraft } from './draft.ts';
import {
  type AddOptions,
  findData,
  optionsOfSystem,
  readSandbox,
  requireKnownSystems,
  rootBackupOf,
  sandboxServerOf,
  splitPair,
  withOptions,
  withResolvedSystems,
} from './options.ts';

interface PreparedRow {
  draft: Draft;
  options: AddOptions;
  /** The id of a data item, and the path of its backup. */
  pairs: (readonly [string, string])[];
  lacksUrl: boolean;
}

/** The options are checked before the slow restore tests, and applied again over what those propose. */
async function prepareRow(session: Session, draft: Draft, options: AddOptions): Promise<PreparedRow> {
  draft.settings = withOptions(draft.proposal, draft.settings, options);
  const { data: items, buckets = [], small_folders } = draft.proposal;
  const pairs = options.backupFor
    .map((pair) => splitPair('--backup-for', pair))
    .filter(([, path]) => !namesSnapshot(path))
    .map(([data, path]) => [findData({ data: [...items, ...buckets], small_folders }, data), path] as const);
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
  draft.addition.findSandbox();
  draft.addition.requireValidAnswers();
  draft.addition.findDependencies();
  return { draft, options, pairs, lacksUrl };
}

async function completeRow({ draft, options, pairs, lacksUrl }: PreparedRow): Promise<void> {
  for (const [id, path] of pairs) await draft.cover(id, path);
  draft.settings = withOptions(draft.proposal, draft.settings, options);
  if (!lacksUrl) return;
  const url = await draft.withProgress((search) => draft.addition.findPageUrl(search));
  draft.settings = { ...draft.settings, url };
}

/** --yes is no consent to contact an address that only production names. */
export function listLocations(
  terminal: Pick<Session['terminal'], 'progress'>,
  options: Partial<AddOptions>,
  proposed: readonly ProposedBackup[] = [],
): string[] {
  // The scan has already tested the backup of a lost server's root.
  const backups = options.backups?.filter((at) => at !== rootBackupOf(options)) ?? [];
  if (options.backupsFromJobs !== true) return backups;
  if (proposed.length === 0) terminal.progress("No new restic or Borg repository was found in the server's jobs.");
  for (const { at, description } of proposed) terminal.progress(`Using ${at}`, description);
  return [...new Set([...backups, ...proposed.map(({ at }) => at)])];
}

export async function fillDraft({ session, options, dialog }: AddContext, server: ServerDraft): Promise<void> {
  const asker = options.yes === true ? null : dialog;
  const { rto, rpo } = options;
  for (const pair of options.ignore ?? []) server.addition.ignore(...splitPair('--ignore', pair));
  server.addition.editAll({ ...(rto !== undefined && { rto }), ...(rpo !== undefined && { rpo }) });
  if (options.all === true && options.sandbox !== undefined && sandboxServerOf(options) === undefined)
    server.addition.editAll({ sandbox: readSandbox(options.sandbox), sandbox_registry: options.sandboxRegistry ?? '' });
  const { selected, named, proposal } = server;
  const isSetup = selected.some((draft) => draft.proposal.change !== 'extend');
  server.wantsNightly = !proposal.nightly.is_scheduled && (options.nightly ?? (asker !== null && isSetup));
  const resolved = withResolvedSystems(options, (name) => server.addition.resolveName(name));
  requireKnownSystems(resolved, server.addition.listSystems());
  const rows: PreparedRow[] = [];
  for (const draft of selected)
    rows.push(await prepareRow(session, draft, optionsOfSystem(resolved, draft.addition.system)));
  const lacksBackups = rows.some(
    ({ draft, pairs }) => pairs.length === 0 && uncoveredData(draft.proposal, draft.settings).length > 0,
  );
  const locations = listLocations(session.terminal, options, proposal.proposed_backups);
  if (locations.length > 0 && rows.length > 0) await server.search(locations);
  else if (lacksBackups && rootBackupOf(options) === undefined)
    await (asker === null ? server.search([]) : askBackups(asker, server));
  // A server without large data still has settings and small folders that change after the snapshot.
  else if (asker !== null && rows.length > 0 && rootBackupOf(options) === undefined)
    await offerProposedBackups(asker, server);
  for (const row of rows) await completeRow(row);
  if (asker !== null && named !== undefined) await askOpenQuestions(asker, named);
}
