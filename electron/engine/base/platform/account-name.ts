import { userInfo } from 'node:os';
import { attempt } from './attempt.ts';

/** Who acts, where nobody gave a name. In a container the account may have none. */
export function accountName(): string {
  return attempt(() => userInfo().username) ?? 'unknown';
}
