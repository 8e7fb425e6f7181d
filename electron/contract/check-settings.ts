/** The health check of a system that is being added, as a person edits it. */
import { z } from 'zod';
import type { HealthCheck } from './application.ts';
import { shellCommand } from './quoting.ts';
import { parseLogin } from './system-answers.ts';
import { type HealthCheckAuth, LoginName, TokenHeader } from './health-check-auth.ts';

const Text = z.string().trim().max(1000);

export const CheckKind = z.enum(['none', 'page', 'query', 'command']);
export type CheckKind = z.infer<typeof CheckKind>;

export const CheckSettings = z.strictObject({
  /** Selects which of the other fields apply. */
  check: CheckKind,
  url: Text,
  /** What the page or the output must contain. */
  text: Text,
  /** How the request sends the stored token. The token itself is no setting. */
  auth: z.union([z.strictObject({ header: Text }), z.strictObject({ user: Text })]).nullable(),
  query: Text,
  /** The id of the data item that is queried. It can be empty if there is only one. */
  query_database: Text,
  /** A shell command that runs on the server. */
  command: Text,
});
export type CheckSettings = z.infer<typeof CheckSettings>;

export const NO_CHECK: CheckSettings = {
  check: 'none',
  url: '',
  text: '',
  auth: null,
  query: '',
  query_database: '',
  command: '',
};

export function pickCheck({ check, url, text, auth, query, query_database, command }: CheckSettings): CheckSettings {
  return { check, url, text, auth, query, query_database, command };
}

export const isSameCheck = (a: CheckSettings, b: CheckSettings): boolean =>
  JSON.stringify(pickCheck(a)) === JSON.stringify(pickCheck(b));

export function urlProblem(url: string): string | null {
  const host = /^https?:\/\/([^\s/@]+)(?:\/\S*)?$/u.exec(url)?.[1] ?? '';
  return parseLogin(host) === null ? 'Enter an http or https URL without credentials or spaces.' : null;
}

export function authProblem(auth: CheckSettings['auth']): string | null {
  if (auth === null) return null;
  if ('user' in auth)
    return LoginName.safeParse(auth.user).success ? null : 'Enter a user name without spaces or a colon.';
  return TokenHeader.safeParse(auth.header).success
    ? null
    : 'Enter the header without the token, such as X-API-Key or "Authorization: Bearer".';
}

/** @param databases The ids of those that can be queried. */
export function checkProblem(settings: CheckSettings, databases: readonly string[]): string | null {
  switch (settings.check) {
    case 'none':
      return null;
    case 'page':
      return urlProblem(settings.url) ?? authProblem(settings.auth);
    case 'query': {
      if (settings.query === '') return 'Enter the query.';
      const isClear =
        settings.query_database === '' ? databases.length === 1 : databases.includes(settings.query_database);
      return isClear ? null : `Select the database of the query: ${databases.join(', ')}.`;
    }
    case 'command':
      return settings.command === '' ? 'Enter the command.' : null;
  }
}

export function describeCheck({ check, url, text, auth, query, command }: CheckSettings): string {
  switch (check) {
    case 'none':
      return 'None';
    case 'page': {
      const page = auth === null ? url : `${url}, requested with a stored token,`;
      return text === '' ? `${page} must answer` : `${page} must contain "${text}"`;
    }
    case 'query':
      return text === '' ? `${query} must return a number above 0` : `${query} must return "${text}"`;
    case 'command':
      return text === '' ? `${command} must succeed` : `${command} must print "${text}"`;
  }
}

const withoutSecret = (auth: HealthCheckAuth): CheckSettings['auth'] =>
  'user' in auth ? { user: auth.user } : { header: auth.header };

export function checkSettingsOf(works: HealthCheck): CheckSettings {
  if ('http' in works) {
    const auth = works.auth === undefined ? null : withoutSecret(works.auth);
    return { ...NO_CHECK, check: 'page', url: works.http, text: works.contains ?? '', auth };
  }
  const text = works.expect?.contains ?? '';
  if ('sql' in works) return { ...NO_CHECK, check: 'query', query: works.sql, text };
  const [program, flag, script = ''] = works.run;
  const isScript = program === 'sh' && flag === '-c' && works.run.length === 3;
  return { ...NO_CHECK, check: 'command', command: isScript ? script : shellCommand(works.run), text };
}
