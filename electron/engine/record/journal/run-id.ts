import { randomBytes } from 'node:crypto';

/** Sorts by time; the random part tells runs of one second apart. */
export function createRunId(now: number): string {
  return `${new Date(now).toISOString().slice(0, 19).replace(/[-:]/gu, '').replace('T', '-')}-${randomBytes(3).toString('hex')}`;
}
