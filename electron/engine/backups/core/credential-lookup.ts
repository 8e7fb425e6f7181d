import type { SecretStore } from '../../base/secrets/secret.ts';

/** Result of a credential lookup: the name of the handle in the spec's secrets, or the reason why nothing was found. */
export type StoredCredentials =
  | { handle: string; entry: string; source: string }
  | { entry: string; why: string; absent: boolean };

/** The `entry` of the credentials that the imported kit carries for a backup. */
export const KIT_ENTRY = 'recovery kit';

/** Returns null unless credentials were loaded from the kit. */
export function readFromKit(context: { stored?: readonly StoredCredentials[]; secrets: SecretStore }): string | null {
  const answer = context.stored?.find(({ entry }) => entry === KIT_ENTRY);
  const secret = answer !== undefined && 'handle' in answer ? context.secrets.get(answer.handle) : null;
  return secret && Buffer.from(secret.bytes()).toString('utf8');
}
