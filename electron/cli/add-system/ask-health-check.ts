/** Asks for a health check, after the user has chosen to change that setting. */
import { authProblem, type CheckKind, type CheckSettings, urlProblem } from '../../contract/check-settings.ts';
import type { Dialog } from '../prove/dialog.ts';
import { untilAccepted } from '../ask-line.ts';
import type { Draft } from './draft.ts';
import { DEFAULT_TOKEN_HEADER } from '../../contract/health-check-auth.ts';

const required = (text: string): string | null => (text === '' ? 'Enter a value.' : null);

async function askChoice<T extends string>(
  dialog: Dialog,
  label: string,
  choices: readonly T[],
  proposed: T,
): Promise<T> {
  const find = (text: string): T | undefined => choices.find((choice) => choice === text);
  const listed = choices.join(', ');
  const typed = await dialog.askValue(`${label} (${listed})`, proposed, (text) =>
    find(text) === undefined ? `Enter one of: ${listed}.` : null,
  );
  return find(typed) ?? proposed;
}

async function askAuth(dialog: Dialog, draft: Draft): Promise<CheckSettings['auth']> {
  const { auth: before } = draft.settings;
  if (before !== null && (await dialog.agrees('Keep the login?'))) return before;
  const kind = await askChoice(dialog, 'Authentication', ['none', 'header', 'basic'], 'none');
  if (kind === 'none') return null;
  const auth =
    kind === 'basic'
      ? { user: await dialog.askValue('User name', '', (user) => authProblem({ user })) }
      : { header: await dialog.askValue('Header', DEFAULT_TOKEN_HEADER, (header) => authProblem({ header })) };
  await untilAccepted(dialog.session, async () => {
    const token = await dialog.askHidden('Token or password (input hidden): ');
    draft.addition.useToken(Buffer.from(token));
  });
  return auth;
}

async function askDetails(dialog: Dialog, draft: Draft, check: CheckKind): Promise<Partial<CheckSettings>> {
  const { settings, proposal } = draft;
  switch (check) {
    case 'none':
      return {};
    case 'page':
      return { url: await dialog.askValue('URL', settings.url, urlProblem), auth: await askAuth(dialog, draft) };
    case 'query': {
      const { sql_databases: databases } = proposal;
      const database =
        databases.length === 1 ? '' : await askChoice(dialog, 'Database', databases, settings.query_database);
      dialog.say('Without an expected text, the query must return a number above 0.');
      return { query_database: database, query: await dialog.askValue('Query', settings.query, required) };
    }
    case 'command':
      return { command: await dialog.askValue('Command on the rebuilt server', settings.command, required) };
  }
}

export async function askHealthCheck(dialog: Dialog, draft: Draft): Promise<void> {
  for (;;) {
    const check = await askChoice(dialog, 'Health check', draft.proposal.check_kinds, draft.settings.check);
    const details = await askDetails(dialog, draft, check);
    const before = check === draft.settings.check ? draft.settings.text : '';
    const text = check === 'none' ? '' : await dialog.askValue('Expected text ("-" for none)', before, () => null);
    draft.settings = { ...draft.settings, ...details, check, text, accepts_unverified_text: false };
    const problem = await draft.withProgress((search) => draft.addition.healthProblem(search));
    if (problem === null || (await acceptsUnverified(dialog, draft, problem))) return;
  }
}

export async function acceptsUnverified(dialog: Dialog, draft: Draft, problem: string): Promise<boolean> {
  dialog.say(problem);
  const agrees = await dialog.agrees('Use this health check anyway?', false);
  draft.settings = { ...draft.settings, accepts_unverified_text: agrees };
  return agrees;
}
