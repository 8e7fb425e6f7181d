/** Reads the accounts and groups that a system needs. */
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import type { SystemdServices } from '../../../../contract/snapshot.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isDynamicId } from './units.ts';

type Key = string | number;
export type Accounts = Pick<SystemdServices, 'accounts' | 'groups'>;

/** systemd itself changes the owner of a dynamic user's folders. */
const isStored = (id: number): boolean => Number.isSafeInteger(id) && id > 0 && !isDynamicId(id);

const rowsOf = (output: Buffer): string[][] =>
  output
    .toString()
    .split('\n')
    .map((line) => line.split(':'));

/**
 * Users and groups are given by name or by id. An id without a name is left out, and keeps its number.
 * @param runAs The accounts of the services. They keep all their groups.
 * @param owners Other accounts. Like all other members of a service's own group, they only keep that membership.
 */
export async function readAccounts(
  host: ProductionHost,
  { runAs, owners = [], groups }: { runAs: readonly string[]; owners?: readonly Key[]; groups: readonly Key[] },
): Promise<Accounts> {
  // Without a key, getent would list every account.
  const keys = (all: readonly Key[]): string[] => [...new Set(['root', ...all.map(String)])].slice(0, 400);
  const group = await host.ask('groups', keys(groups));
  const known = rowsOf(group.stdout).map(([name = '', gid, members = '']) => ({
    name,
    gid: Number(gid),
    members: members.split(','),
  }));
  const shared = known.filter(({ name }) => runAs.includes(name));
  const passwd = await host.ask(
    'accounts',
    keys([...runAs, ...owners, ...shared.flatMap(({ members }) => members.filter(Boolean))]),
  );
  const accounts = rowsOf(passwd.stdout)
    .map(([name = '', uid, gid, home = '', shell = '']) => ({
      name,
      uid: Number(uid),
      home,
      shell,
      group: known.find((one) => one.gid === Number(gid))?.name ?? name,
      groups: [
        ...new Set(
          (runAs.includes(name) || runAs.includes(uid ?? '') ? known : shared)
            .filter(({ members }) => members.includes(name))
            .map((one) => one.name),
        ),
      ].sort(),
    }))
    .filter(({ uid }) => isStored(uid));
  const wanted = new Set([...keys(groups), ...accounts.flatMap((one) => [one.group, ...one.groups])]);
  return {
    accounts: distinct(accounts),
    groups: distinct(
      known.filter(({ name, gid }) => isStored(gid) && (wanted.has(name) || wanted.has(String(gid)))),
    ).map(({ name, gid }) => ({ name, gid })),
  };
}

const distinct = <T extends { name: string }>(all: readonly T[]): T[] =>
  [...new Map(all.map((one) => [one.name, one])).values()].sort((a, b) => compareCodeUnits(a.name, b.name));

/** Parses lines of the form `UID GID`. */
export const parseOwners = (text: string): { uid: number; gid: number }[] =>
  [...text.matchAll(/^(\d+) (\d+)$/gmu)].map(([, uid, gid]) => ({ uid: Number(uid), gid: Number(gid) }));
