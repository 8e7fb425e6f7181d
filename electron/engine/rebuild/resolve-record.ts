/** Asks a name server for a record of the cutover. */
import { NODATA, NOTFOUND, Resolver } from 'node:dns/promises';
import type { NameRecord } from '../../contract/rebuild.ts';

/**
 * Returns no values if there is no such record, and null if there is no answer, which is usual in an outage.
 * @param servers Defaults to this laptop's.
 */
export function resolveRecord(name: string, type: NameRecord['type'], servers?: string[]): Promise<string[] | null> {
  const resolver = new Resolver({ timeout: 2_000, tries: 1 });
  if (servers !== undefined) resolver.setServers(servers);
  return resolver.resolve(name.replace(/^\*/u, 'any-name'), type).catch((thrown: unknown) => {
    const code = thrown instanceof Error && 'code' in thrown ? thrown.code : undefined;
    return code === NODATA || code === NOTFOUND ? [] : null;
  });
}
