/** Asks this laptop's name server for a record of the cutover. */
import { Resolver } from 'node:dns/promises';

/** Returns no values if there is no answer, which is usual in an outage. */
export function resolveRecord(name: string, type: 'A' | 'AAAA' | 'CNAME'): Promise<string[]> {
  const resolver = new Resolver({ timeout: 2_000, tries: 1 });
  return resolver.resolve(name, type).catch(() => []);
}
