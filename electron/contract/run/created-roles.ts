/** Roles that a restore had to create, and that cannot log in as they did before. Pure. */
import { sqlName } from '../quoting.ts';
import { z } from 'zod';

/** `locked` is an account of MySQL, whose name is `'USER'@'HOST'`. */
export const CreatedRole = z.object({ name: z.string(), how: z.enum(['nologin', 'nopassword', 'locked']) });
export type CreatedRole = z.infer<typeof CreatedRole>;

/** An action of a `restore` step captures this under `PREFIX_created`: "Created:", and `HOW=NAME` for each, with the name in hex. */
export const CREATED = 'created';

/** In place of `how`, for a role that was created with the login that the dump has for it. It needs no action. */
export const AS_BEFORE = 'asbefore';

function readEntries(captured: string): { how: string; name: string }[] {
  return [...captured.matchAll(/(\w+)=((?:[\da-f]{2})+)/giu)].map(([, how = '', hex = '']) => ({
    how,
    name: decodeName(hex),
  }));
}

export function readCreatedRoles(captured: string): CreatedRole[] {
  return readEntries(captured).flatMap((entry) => CreatedRole.safeParse(entry).data ?? []);
}

/** One sentence for each role that was created, whether or not it needs an action. */
export function describeAllCreated(captured: string): string[] {
  const restored = readEntries(captured).filter(({ how }) => how === AS_BEFORE);
  return [
    ...readCreatedRoles(captured).map(describeCreatedRole),
    ...restored.map(({ name }) => `The restore created the role ${name} with its login from the backup.`),
  ];
}

/** A dump that is not in UTF-8 is read as Latin-1. */
function decodeName(hex: string): string {
  try {
    return decodeURIComponent(hex.replace(/../gu, '%$&'));
  } catch {
    return hex.replace(/../gu, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
  }
}

/** As "Run a command" takes it: the password goes through its hidden field. */
export function mendingCommand({ name, how }: CreatedRole): string {
  if (how === 'locked') return `ALTER USER ${name} IDENTIFIED BY '$PASSWORD' ACCOUNT UNLOCK`;
  return `ALTER ROLE ${sqlName(name)} LOGIN PASSWORD '$PASSWORD'`;
}

/** Only the very command that was proposed is known to have mended a role. */
export function isMended(role: CreatedRole, commands: readonly { state: string; text: string }[]): boolean {
  return commands.some(
    ({ state, text }) => state === 'succeeded' && text.trim().replace(/;$/u, '') === mendingCommand(role),
  );
}

export function describeCreatedRole(role: CreatedRole): string {
  const created = {
    nologin: `the role ${role.name} without login. If it must log in`,
    nopassword: `the role ${role.name} without a password. If it needs one`,
    locked: `the account ${role.name} locked. To let it log in`,
  };
  return `The restore created ${created[role.how]}, run this on the database: ${mendingCommand(role)}`;
}
