import { randomBytes } from 'node:crypto';

/** IDs sort by time. The random suffix distinguishes runs that start in the same second. */
export function createRunId(now: number): string {
  return `${new Date(now).toISOString().slice(0, 19).replace(/[-:]/gu, '').replace('T', '-')}-${randomBytes(3).toString('hex')}`;
}
