/** Decides who can attest an `attest` check: people whom it lists by role or by name. */
import type { EnrolledPerson } from './people.ts';

/**
 * Returns why the attestation is rejected, or null if it is accepted.
 * @param wanted the check's `by` field; if undefined, anyone can attest
 * @param who an ID or name
 * @param also roles in addition to the enrolled ones, such as operator of the current run
 */
export function attestationRefusal(
  wanted: readonly string[] | undefined,
  who: string,
  people: ReadonlyMap<string, EnrolledPerson>,
  also: readonly string[] = [],
): string | null {
  if (wanted === undefined || wanted.includes(who)) return null;
  const person = people.get(who) ?? [...people.values()].find(({ name }) => name === who);
  const isHere = person?.revoked_at === null;
  const roles = [...(isHere ? person.roles : []), ...also];
  if (wanted.some((one) => roles.includes(one) || (isHere && (one === person.id || one === person.name)))) return null;
  const asked = `Only ${wanted.join(' or ')} can attest this check`;
  if (person === undefined) return `${asked}. ${who} is not registered on this laptop.`;
  return isHere
    ? `${asked}. ${person.name} is registered as ${person.roles.join(', ')}.`
    : `${asked}. The registration of ${person.name} was revoked.`;
}
