import { userInfo } from 'node:os';
import { attempt } from './attempt.ts';

/** Returns the OS user name, which is the default actor. In a container, the account may have no name. */
export function accountName(): string {
  return attempt(() => userInfo().username) ?? 'unknown';
}
