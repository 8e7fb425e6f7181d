/** Tracks roles that a restore had to create and that cannot log in as they did before. */
import { sqlName } from '../quoting.ts';
import { z } from 'zod';

/** `locked` applies to a MySQL account, whose name has the form `'USER'@'HOST'`. */
export const CreatedRole = z.object({ name: z.string(), how: z.enum(['nologin', 'nopassword', 'locked']) });
export type CreatedRole = z.infer<typeof CreatedRole>;

/**
 * A `restore` action captures `PREFIX_created` as "Created:" followed by `HOW=NAME` for each role, with the name in
 * hex.
 */
export const CREATED = 'created';

/** The `how` value for a role that was created with its original login from the dump. It needs no action. */
export const AS_BEFORE = 'asbefore';

function readEntries(captured: string): { how: string; name: string }[] {
  return [...captured.matchAll(/(\w+)=((?:[\da-f]{2})+)/giu)].map(([, how = '', hex = '']) => ({
    how,
    name: decodeName(hex),
  }));
}

/** Includes the roles that got their login back from the backup. */
export const readCreatedNames = (captured: string): string[] => readEntries(captured).map(({ name }) => name);

export function readCreatedRoles(captured: string): CreatedRole[] {
  return readEntries(captured).flatMap((entry) => CreatedRole.safeParse(entry).data ?? []);
}

/** Returns one sentence per created role, including those that need no action. */
export function describeAllCreated(captured: string): string[] {
  const restored = readEntries(captured).filter(({ how }) => how === AS_BEFORE);
  return [
    ...readCreatedRoles(captured).map(describeCreatedRole),
    ...restored.map(({ name }) => `The restore created the role ${name} with its login from the backup.`),
  ];
}

/** Falls back to Latin-1 if the dump is not in UTF-8. */
function decodeName(hex: string): string {
  try {
    return decodeURIComponent(hex.replace(/../gu, '%$&'));
  } catch {
    return hex.replace(/../gu, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
  }
}

/** Returns SQL to run as an ad-hoc command. `$PASSWORD` is substituted from the hidden password field. */
function roleFixCommand({ name, how }: CreatedRole): string {
  if (how === 'locked') return `ALTER USER ${name} IDENTIFIED BY '$PASSWORD' ACCOUNT UNLOCK`;
  return `ALTER ROLE ${sqlName(name)} LOGIN PASSWORD '$PASSWORD'`;
}

/** A role only counts as fixed if the exact suggested command succeeded. */
export function isRoleFixed(role: CreatedRole, commands: readonly { state: string; text: string }[]): boolean {
  return commands.some(
    ({ state, text }) => state === 'succeeded' && text.trim().replace(/;$/u, '') === roleFixCommand(role),
  );
}

export function describeCreatedRole(role: CreatedRole): string {
  const created = {
    nologin: `the role ${role.name} with NOLOGIN. If it needs to log in`,
    nopassword: `the role ${role.name} without a password. If it needs one`,
    locked: `the account ${role.name} in a locked state. To unlock it`,
  };
  return `The restore created ${created[role.how]}, run this on the database: ${roleFixCommand(role)}`;
}
