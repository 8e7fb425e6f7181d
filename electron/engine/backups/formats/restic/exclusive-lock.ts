/** restic reads without a lock, so a concurrent `prune` can make an intact repository look corrupt. */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import type { Repository } from './repository.ts';

const ExclusiveLock = z.object({ exclusive: z.literal(true), time: z.string(), hostname: z.string() });
/** restic renews its locks, and treats an older one as stale. */
const STALE_MS = 30 * 60_000;
const MAX_LOCKS = 10;

/** @throws InconclusiveError `locked` */
export async function requireNoExclusiveLock({ call, context, spec }: Repository): Promise<void> {
  const listed = await call(context, 'list', 'locks');
  for (const id of listed.stdout.text.match(/^[\da-f]{64}$/gmu)?.slice(0, MAX_LOCKS) ?? []) {
    const { stdout } = await call(context, 'cat', 'lock', id);
    const lock = ExclusiveLock.safeParse(parseJson(stdout.text)).data;
    if (lock !== undefined && Math.abs(context.clock.now() - Date.parse(lock.time)) < STALE_MS)
      throw new InconclusiveError(
        'locked',
        `The repository ${spec.at} is locked by ${lock.hostname}, which may be pruning it. Try again when that job has finished.`,
      );
  }
}
