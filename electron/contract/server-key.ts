/** What a person is told before the read-only key of a whole server is installed. */
import { joinWithAnd, systemName } from './wording.ts';

export const describeServerKeys = (systems: readonly string[]): string =>
  `${systems.length === 1 ? 'The' : 'Each'} read-only key of ${joinWithAnd(systems.map(systemName))} can read every file on its server, including password hashes, private keys and the data of other systems. It is stored on this laptop without a passphrase.`;
