/** One thing that runs on a server or in a cluster. `status` loads this. */
import { z } from 'zod';

export const ServerItem = z.object({
  /** Ignored items are recorded under this id, so its form is released. */
  id: z.string(),
  title: z.string(),
  detail: z.string(),
  /** True if a new server brings it along, or gets it back by installing a package. */
  is_os: z.boolean(),
  /** The item whose fate it shares, such as the project of a container, or the service behind a port. */
  part_of: z.string().nullable(),
  /** Set for the port of an account's own unit, which only the server system brings back. */
  has_user_unit: z.literal(true).optional(),
});
export type ServerItem = z.infer<typeof ServerItem>;

export const ITEM_ID = {
  project: (name: string): string => `project:${name}`,
  container: (name: string): string => `container:${name}`,
  unit: (name: string): string => `unit:${name}`,
  namespace: (name: string): string => `namespace:${name}`,
  object: (namespace: string, id: string): string => `object:${namespace}/${id}`,
  cron: (path: string): string => `cron:${path}`,
  port: (port: number, protocol: string): string => `port:${port}${protocol === 'tcp' ? '' : `/${protocol}`}`,
};

/** In a list of ids, it stands for every unit, cron file and database of the host. */
export const WHOLE_SERVER = 'server:all';

/** A unit that systemd-run has created has no file to store. */
const OF_WHOLE_SERVER = /^(?:unit:(?!run-\w+\.)|cron:|database:)/u;

/**
 * Returns the owner of each item that has one: its own, or that of the item that it is part of.
 * @param claims The ids that each owner names.
 */
export function findOwners<Owner>(
  items: readonly ServerItem[],
  claims: Iterable<readonly [Owner, readonly string[]]>,
): Map<string, Owner> {
  const named = new Map([...claims].flatMap(([owner, ids]) => ids.map((id) => [id, owner] as const)));
  const owners = new Map<string, Owner>();
  for (const { id, part_of: whole, is_os: isOs, has_user_unit: hasUserUnit = false } of items) {
    const server = !isOs && (hasUserUnit || OF_WHOLE_SERVER.test(whole ?? id)) ? named.get(WHOLE_SERVER) : undefined;
    const owner = named.get(id) ?? named.get(whole ?? id) ?? server;
    if (owner !== undefined) owners.set(id, owner);
  }
  return owners;
}

/** A part is decided together with its whole, so a person only sees the whole. */
export const needsOwner = ({ is_os: isOs, part_of: whole }: ServerItem): boolean => !isOs && whole === null;
