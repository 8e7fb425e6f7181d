/** The list of a system's health checks, and the checks that run from a client's position. */
import { z } from 'zod';
import { HealthCheck, PageUrl } from './application.ts';
import { CheckName, Duration, Id, Name } from './scalars.ts';
import { truncate } from './wording.ts';

export const MAX_HEALTH_CHECKS = 200;

export const Protocol = z.enum([
  'smtp',
  'smtps',
  'imap',
  'imaps',
  'pop3',
  'pop3s',
  'ldap',
  'ldaps',
  'smb',
  'postgres',
  'mysql',
]);
export type Protocol = z.infer<typeof Protocol>;

export const PROTOCOLS: Readonly<Record<Protocol, { label: string; ports: readonly [number, ...number[]] }>> = {
  smtp: { label: 'SMTP', ports: [25, 587] },
  smtps: { label: 'SMTP over TLS', ports: [465] },
  imap: { label: 'IMAP', ports: [143] },
  imaps: { label: 'IMAP over TLS', ports: [993] },
  pop3: { label: 'POP3', ports: [110] },
  pop3s: { label: 'POP3 over TLS', ports: [995] },
  ldap: { label: 'LDAP', ports: [389] },
  ldaps: { label: 'LDAP over TLS', ports: [636] },
  smb: { label: 'SMB', ports: [445] },
  postgres: { label: 'PostgreSQL', ports: [5432] },
  mysql: { label: 'MySQL', ports: [3306] },
};

const fromClient = {
  name: CheckName.optional(),
  /** It changes nothing, so it also runs on production. */
  safe: z.boolean().optional(),
  /** The scan has added it. Such a check is safe. */
  proposed: z.boolean().optional(),
  /** The other systems that must be running. */
  systems: z.array(Id).max(100).optional(),
  within: Duration.optional(),
};

/** The check passes if the server turns the client away. */
const refused = z.boolean().optional();

export const ZoneCheck = z.strictObject({
  dns: z.string().regex(/^\w[\w.-]{0,252}$/u, 'expected the name of a DNS zone, such as corp.example'),
  ...fromClient,
});
export type ZoneCheck = z.infer<typeof ZoneCheck>;

export const PageCheck = z.strictObject({
  page: PageUrl,
  status: z.int().min(100).max(599).optional(),
  contains: z.string().min(1).optional(),
  refused,
  ...fromClient,
});
export type PageCheck = z.infer<typeof PageCheck>;

export const ProtocolCheck = z.strictObject({
  protocol: Protocol,
  port: z.int().min(1).max(65_535).optional(),
  refused,
  ...fromClient,
});
export type ProtocolCheck = z.infer<typeof ProtocolCheck>;

export const ScriptCheck = z.strictObject({
  /** The name of the file that was added. */
  script: z.string().min(1).max(200),
  /** Holds the script with its files and variables, because a script often contains passwords. */
  secret: Name,
  /** The digest of that secret, so that a signature covers it. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/u, 'expected a SHA-256 digest'),
  programs: z
    .array(z.string().regex(/^[a-z][\w.+-]*$/iu, 'expected the name of a program'))
    .max(100)
    .optional(),
  timeout: Duration.optional(),
  ...fromClient,
});
export type ScriptCheck = z.infer<typeof ScriptCheck>;

/** Runs outside the server, with the site's DNS. Its fields are no templates. */
export const ClientCheck = z.union([ZoneCheck, PageCheck, ProtocolCheck, ScriptCheck]);
export type ClientCheck = z.infer<typeof ClientCheck>;

export const ListedCheck = z.union([...HealthCheck.options, ...ClientCheck.options]);
export type ListedCheck = z.infer<typeof ListedCheck>;

/** A single check is a list of one. */
export const HealthChecks = z.union([...ListedCheck.options, z.array(ListedCheck).min(1).max(MAX_HEALTH_CHECKS)]);
export type HealthChecks = z.infer<typeof HealthChecks>;

type WithChecks = { works?: HealthChecks | undefined } | null | undefined;

export const isDirectCheck = (check: ListedCheck): check is HealthCheck =>
  'http' in check || 'run' in check || 'sql' in check;
export const isClientCheck = (check: ListedCheck): check is ClientCheck => !isDirectCheck(check);

export const listHealthChecks = (system: WithChecks): ListedCheck[] => [system?.works ?? []].flat();
export const listDirectChecks = (system: WithChecks): HealthCheck[] => listHealthChecks(system).filter(isDirectCheck);
export const listClientChecks = (system: WithChecks): ClientCheck[] => listHealthChecks(system).filter(isClientCheck);

/** Returns the check that waits for the application to start, and gives the system's address. */
export const mainCheckOf = (system: WithChecks): HealthCheck | undefined => listDirectChecks(system)[0];

/** Returns the shortest form of a list. */
export const toWorks = (checks: readonly ListedCheck[]): HealthChecks | undefined =>
  checks.length > 1 ? [...checks] : checks[0];

/** Replaces or removes the main check, and keeps the others. */
export function withMainCheck(system: WithChecks, check: HealthCheck | undefined): HealthChecks | undefined {
  const checks = listHealthChecks(system);
  const index = checks.findIndex(isDirectCheck);
  const replacement = check === undefined ? [] : [check];
  return toWorks(index === -1 ? [...replacement, ...checks] : checks.toSpliced(index, 1, ...replacement));
}

/** Returns where a check of the list is in the system file. */
export function pathOfCheck(system: WithChecks, check: ListedCheck): (string | number)[] {
  return Array.isArray(system?.works) ? ['works', system.works.indexOf(check)] : ['works'];
}

export const isSafeOnProduction = ({ safe, proposed }: ClientCheck): boolean => safe ?? proposed === true;

export const portOfCheck = ({ protocol, port }: ProtocolCheck): number => port ?? PROTOCOLS[protocol].ports[0];

const CLIENTS: Readonly<Partial<Record<Protocol, string>>> = {
  ldap: 'ldapsearch',
  ldaps: 'ldapsearch',
  smb: 'smbclient',
  postgres: 'pg_isready',
  mysql: 'mariadb-admin',
};

/** Returns the programs that the client needs for the check. */
export function programsOfCheck(check: ClientCheck): string[] {
  if ('dns' in check) return [];
  if ('script' in check) return check.programs ?? [];
  if ('page' in check || check.refused === true) return ['curl'];
  return [CLIENTS[check.protocol] ?? 'curl'];
}

const MAX_TITLE = 120;

function describeByKind(check: ListedCheck): string {
  if ('dns' in check) return `Every name in ${check.dns} leads to a live server`;
  if ('script' in check) return check.script;
  if ('http' in check) return `${check.http} answers`;
  if ('sql' in check) return check.sql;
  if ('run' in check)
    return check.run[0] === 'sh' && check.run[1] === '-c' ? (check.run[2] ?? '') : check.run.join(' ');
  const outcome = check.refused === true ? 'is refused' : 'answers';
  if ('page' in check) return `${check.page} ${outcome}`;
  return `${PROTOCOLS[check.protocol].label} on port ${portOfCheck(check)} ${outcome}`;
}

/** Identifies the check in its list, for people and in results. */
export function titleOfCheck(check: ListedCheck): string {
  if (check.name !== undefined) return check.name;
  const text = describeByKind(check).replace(/\s+/gu, ' ').trim();
  return truncate(text, MAX_TITLE + 1);
}
