/** Names who carried out a test. */
import type { Person } from '../../../contract/audit-log.ts';
import { accountName } from '../../base/platform/account-name.ts';

export const NOBODY = 'not recorded';
export const AUTOMATED = 'Blackstart (automated)';

/** A test without `--by` is recorded under the login name, which does not identify a person. */
export function testerNames(people: readonly Pick<Person, 'id' | 'name'>[]): (who: string) => string {
  const login = accountName();
  return (who) => people.find(({ id }) => id === who)?.name ?? (who === login ? `${who} (login name)` : who);
}
