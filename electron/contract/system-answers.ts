/**
 * The answers needed to create a system from verified backups. The terminal and the window share these prompts and
 * their validation.
 */
import { z } from 'zod';
import type { RestoreTest } from './restore-test.ts';
import { parseTypedDuration } from './typed-duration.ts';
import { DAY_MS, HOUR_MS } from './wording.ts';
import { RestoreKind, ADDRESSING } from './databases.ts';

/** A part of a backup that has its own target, such as a database, a folder or a configuration file. */
export const SystemPart = z.object({
  /** The restore test id and the part number, separated by a slash. */
  id: z.string(),
  title: z.string(),
  /** The kind of target. */
  kind: RestoreKind,
  /** Path of the part inside an archive or repository. */
  only: z.string().optional(),
  /** Set if the backup contains several databases. */
  database: z.string().optional(),
  /** Individual files are restored into the folder, and its other files are kept. */
  keeps_others: z.boolean().optional(),
  /** Default database name or path. A relative path is resolved against the system's folder. */
  usual_place: z.string(),
  ticked: z.boolean(),
});
export type SystemPart = z.infer<typeof SystemPart>;

const Text = z.string().trim().max(1000);

export const PartAnswer = z.strictObject({ id: z.string(), to: Text, owner: Text });
export type PartAnswer = z.infer<typeof PartAnswer>;

/** The answers as typed. An empty string means none, and an empty `host` means this laptop. */
export const SystemAnswers = z.strictObject({
  /** Adds the parts to the existing system of this name. Only the parts and their host are used in that case. */
  extends: z.boolean(),
  parts: z.array(PartAnswer).min(1),
  rto: Text,
  rpo: Text,
  host: Text,
  via: Text,
  sudo: z.boolean(),
  service: Text,
  works: Text,
  works_text: Text,
  notify: Text,
});
export type SystemAnswers = z.infer<typeof SystemAnswers>;

/** An existing system that more backups can be added to. */
export const OwnSystem = SystemAnswers.pick({ host: true, via: true, sudo: true }).extend({
  name: z.string(),
  /** Path of the runbook that restores it. */
  path: z.string(),
});
export type OwnSystem = z.infer<typeof OwnSystem>;

export type TextAnswer = 'rto' | 'rpo' | 'host' | 'via' | 'service' | 'works' | 'works_text' | 'notify';

export const SYSTEM_QUESTIONS: Readonly<Record<TextAnswer, { label: string; hint: string }>> = {
  rto: { label: 'RTO', hint: 'Recovery time objective: the maximum acceptable downtime, such as 4h.' },
  rpo: { label: 'RPO', hint: 'Recovery point objective: the maximum age of the latest backup, such as 24h.' },
  host: {
    label: 'Target host',
    hint: 'An SSH host, such as root@shop.example.com. Leave empty to restore to this laptop.',
  },
  via: { label: 'Jump host', hint: 'Only required if the target host is reached through another SSH host.' },
  service: {
    label: 'Service to stop and start',
    hint: 'systemd units, or a Compose folder and its services, such as /srv/shop web. Leave empty to do this manually.',
  },
  works: {
    label: 'Health check',
    hint: 'A URL that returns 200, or a command to run on the host. Leave empty to check manually.',
  },
  works_text: {
    label: 'Expected text',
    hint: 'Text that the response must contain, ideally from the data, such as a product name.',
  },
  notify: {
    label: 'Contact to notify',
    hint: 'A name, optionally followed by email addresses and phone numbers, separated by commas.',
  },
};

/** Matches `USER@HOST:PORT`. An IPv6 address must be in brackets. */
const LOGIN = /^(?:(\w[\w.-]*)@)?(\w[\w.-]*|\[[\da-f:]+\])(?::(\d{1,5}))?$/iu;

export function parseLogin(text: string): { user?: string; host: string; port?: number } | null {
  const [, user, host, port] = LOGIN.exec(text) ?? [];
  if (host === undefined || (port !== undefined && (Number(port) < 1 || Number(port) > 65_535))) return null;
  return {
    ...(user === undefined ? {} : { user }),
    host: host.replace(/^\[|\]$/gu, ''),
    ...(port === undefined ? {} : { port: Number(port) }),
  };
}

/** Parses `NAME` or `USER@HOST:PORT/NAME`. User, host and port are each optional, as in `:5433/shop`. */
export function parseDatabase(text: string): { name: string; user?: string; host?: string; port?: number } | null {
  const slash = text.indexOf('/');
  const login = slash < 0 ? {} : parseServer(text.slice(0, slash));
  const name = text.slice(slash + 1);
  return login === null || !/^[\p{L}\p{N}_][\p{L}\p{N}_ .$-]{0,62}$/u.test(name) ? null : { ...login, name };
}

function parseServer(text: string): { user?: string; host?: string; port?: number } | null {
  const [, user = '', port = ''] = /^([^@]+@)?(:\d+)?$/u.exec(text) ?? [];
  if (user + port === '') return parseLogin(text);
  const login = parseLogin(`${user}localhost${port}`);
  if (login === null) return null;
  const { host: _, ...rest } = login;
  return rest;
}

/**
 * Merges separately entered user and port fields into `to`, in the format that `parseDatabase` accepts. The separate
 * fields take precedence.
 */
export function withDatabaseLogin(to: string, typed: { user: string; port: string }): string {
  const { name, user = '', host = '', port = '' } = parseDatabase(to.trim()) ?? {};
  const who = typed.user.trim() || user;
  const where = typed.port.trim() || port;
  if (name === undefined || `${who}${where}` === '') return to;
  return `${who === '' ? '' : `${who}@`}${host.includes(':') ? `[${host}]` : host}${where === '' ? '' : `:${where}`}/${name}`;
}

export function databaseLoginProblem(field: 'user' | 'port', typed: string): string | null {
  const text = typed.trim();
  if (text === '' || parseLogin(field === 'user' ? `${text}@localhost` : `localhost:${text}`) !== null) return null;
  return field === 'user' ? 'Enter a valid database user name.' : 'Enter a port number from 1 to 65535.';
}

/**
 * Returns the database client's default user and port.
 * @param host the SSH host, or empty for this laptop
 */
export function usualDatabaseLogin({ kind }: SystemPart, host: string): { user: string; port: string } {
  const { account, port = '' } = ADDRESSING[kind];
  const user = account !== undefined && host.trim() !== '' ? account : 'your user name';
  return { user, port: String(port) };
}

/** Splits a command into arguments, respecting quotes. Returns null if it uses shell syntax. */
export function splitCommand(text: string): string[] | null {
  const words = text.match(/(?:'[^']*'|"[^"$`\\]*"|[^\s'"|&;<>$`\\])+/gu) ?? [];
  if (words.join('').replace(/\s/gu, '') !== text.replace(/\s/gu, '')) return null;
  return words.map((word) => word.replace(/'([^']*)'|"([^"]*)"/gu, '$1$2'));
}

export const splitList = (text: string): string[] => text.split(/[\s,]+/u).filter((word) => word !== '');

export const isAddress = (text: string): boolean => /^\w+:\/\//u.test(text);

/** Matches folders that many programs share. Replacing one of them would delete the other programs' files. */
export const isSharedFolder = (path: string): boolean =>
  /^(?:|etc|home(?:\/[^/]+)?|mnt|opt|root|srv(?:\/www)?|tmp|usr(?:\/local(?:\/(?:etc|share))?|\/share)?|var(?:\/(?:backups|lib|local|log|opt|spool|tmp|www))?)$/u.test(
    path
      .split('/')
      .filter((name) => name !== '' && name !== '.')
      .join('/'),
  );

function serviceProblem(text: string): string | null {
  const words = splitList(text);
  const names = text.startsWith('/') ? words.slice(1) : words;
  if (names.length > 0 && names.every((name) => /^\w[\w@:.-]*$/u.test(name))) return null;
  return 'Enter systemd unit names, such as gitea, or a Compose folder and its services, such as /srv/shop web.';
}

function healthCheckProblem(text: string): string | null {
  if (isAddress(text))
    return /^https?:\/\/[^\s/@]+(?:\/\S*)?$/u.test(text)
      ? null
      : 'Enter an http or https URL without credentials or spaces.';
  if (/^[\w-]+(?:\.[\w-]+)+(?::\d+)?(?:\/\S*)?$/u.test(text)) return 'A URL must start with https:// or http://.';
  return splitCommand(text) === null
    ? 'Enter a single command with its arguments. Shell syntax is not supported.'
    : null;
}

/** Returns a validation message, or null if the answer is valid. */
export function answerProblem(field: TextAnswer, typed: string): string | null {
  const text = typed.trim();
  if (field === 'rto' || field === 'rpo')
    return /[1-9]/u.test(parseTypedDuration(text) ?? '') ? null : 'Enter a duration such as 30m, 4h or 2d.';
  if (text === '') return null;
  if (field === 'host' || field === 'via')
    return parseLogin(text) === null ? 'Enter USER@HOST or USER@HOST:PORT.' : null;
  if (field === 'service') return serviceProblem(text);
  return field === 'works' ? healthCheckProblem(text) : null;
}

export const isOnServer = ({ kind }: SystemPart): boolean => ADDRESSING[kind].by === 'name';
/** Such a part brings its own database names, so its target is a whole server. */
export const isAtUrl = ({ kind }: SystemPart): boolean => ADDRESSING[kind].by === 'url';
export const isDatabaseFile = ({ kind }: SystemPart): boolean => kind !== 'folder' && ADDRESSING[kind].by === 'path';

export function targetProblem(part: SystemPart, typed: string): string | null {
  const to = typed.trim();
  if (isAtUrl(part))
    return /^(\w+)(?:\+srv)?:\/\/[^\s/@]+(?:\/(?:\?\S*)?)?$/u.exec(to)?.[1] === part.kind
      ? null
      : `Enter ${part.kind}://HOST:PORT, without credentials or a database name.`;
  if (isOnServer(part))
    return parseDatabase(to) === null ? 'Enter the database as NAME, :PORT/NAME or USER@HOST:PORT/NAME.' : null;
  if (!/^(?:\/|[A-Za-z]:)/u.test(to) || to.split('/').includes('..')) return 'Enter an absolute path.';
  if (isDatabaseFile(part))
    return to.endsWith('/') || isSharedFolder(to) ? 'Enter the path to a file, not a folder.' : null;
  return part.keeps_others !== true && isSharedFolder(to)
    ? `Everything in ${to} would be replaced. Enter a folder that only this system uses.`
    : null;
}

export function ownerProblem(part: SystemPart, typed: string): string | null {
  const pattern = isOnServer(part) ? /^(?!-)\P{C}{0,100}$/u : /^(?:\w[\w.-]*(?::\w[\w.-]*)?)?$/u;
  return pattern.test(typed.trim()) ? null : 'Enter a user name, such as www-data.';
}

/** Returns the field labels for a part. `owner` is null if the target has no owner. */
export function labelsOfPart(part: SystemPart): { to: string; owner: string | null } {
  if (isAtUrl(part)) return { to: 'Server address', owner: null };
  const to = isOnServer(part) ? 'Database name' : isDatabaseFile(part) ? 'File path' : 'Folder';
  return { to, owner: 'Owner (default: from the backup)' };
}

/**
 * @param system the system id
 * @param into the runbook's folder
 */
export function proposeTarget(part: SystemPart, system: string, host: string, into: string): string {
  const { usual_place: usual } = part;
  if (isOnServer(part) || isAtUrl(part) || usual.startsWith('/')) return usual;
  const top = host.trim() === '' ? `${into}/${system}-restored` : `/srv/${system}`;
  return usual === '' ? top : `${top}/${usual}`;
}

export const mayNeedSudo = (host: string): boolean => host.trim() !== '' && !host.trim().startsWith('root@');

/** Returns the time of the latest dump or archive inside the backup, or else its own. */
function timeOfContent({ copy, tree }: RestoreTest): number {
  const times = (tree?.parts ?? []).flatMap(({ made_at }) => (made_at === undefined ? [] : Date.parse(made_at)));
  const made = Date.parse(copy.made_at);
  // A much older dump is a leftover or a stopped job, and no reason for a longer RPO.
  const latest = Math.max(...times);
  return made - latest < 2 * DAY_MS ? Math.min(made, latest) : made;
}

export function proposeAnswers(proofs: readonly RestoreTest[]): Omit<SystemAnswers, 'parts'> {
  // With a WAL archive, the age of the full backup does not determine the data loss.
  const ageOf = (proof: RestoreTest): number => {
    const { newest_s: archived } = proof.evidence;
    return typeof archived === 'number' ? archived * 1000 : Date.parse(proof.ended_at) - timeOfContent(proof);
  };
  const ageHours = Math.max(...proofs.map(ageOf)) / HOUR_MS;
  const rpo = ageHours < 24 ? '24h' : ageHours < 48 ? '2d' : '8d';
  const none = { host: '', via: '', service: '', works: '', works_text: '' };
  return { extends: false, rto: '4h', rpo, sudo: false, notify: 'The team', ...none };
}
