/** Verifies parts of a local Borg repository. Borg cannot select segments, so it gets a shadow that has only those. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../core/context.ts';
import { ALL_PARTS, PARTS } from '../read-in-rotation.ts';
import { type BorgFolders, borgRunner } from './run-borg.ts';
import { lastTransaction, makeShadowRepository } from './shadow-repository.ts';

/** The number of objects in use, by segment. */
const Hints = z.object({ segments: z.record(z.string(), z.number()) });
/** With a time limit, Borg verifies the checksums of the segments that it finds, and does not compare the index. */
const WITHOUT_INDEX = `--max-duration=${2 ** 31}`;

/**
 * @param source The shadow that the test reads, so that a concurrent backup changes nothing.
 * @throws FaultError
 */
export function checkSegments(
  source: string,
  parts: readonly number[],
  folders: BorgFolders,
  context: BackupContext,
): Promise<void> {
  return removeAfter(createTemporaryFolder(context.scratchDir), async (home) => {
    const shadow = join(home, 'repository');
    const commit = lastTransaction(source);
    const found = new Set<number>();
    await makeShadowRepository(source, shadow, (segment) => {
      found.add(segment);
      return segment >= commit || parts.includes(segment % PARTS);
    });
    const run = borgRunner(shadow, { ...folders, home }, context);
    if (parts.length === PARTS) return void (await run(['check']));
    const hints = Hints.safeParse(parseJson(await run(['debug', 'dump-hints', '::', '-']))).data;
    const used = Object.entries(hints?.segments ?? {}).filter(([, objects]) => objects > 0);
    // Borg's counts can be wrong, so only a full check decides that data is missing.
    if (used.some(([segment]) => !found.has(Number(segment))))
      return checkSegments(source, ALL_PARTS, folders, context);
    if (parts.length === 0) return;
    // The server's own partial check would otherwise decide where this one starts.
    const config = join(shadow, 'config');
    writeFileSync(config, readFileSync(config, 'utf8').replace(/^last_segment_checked\b.*\n/mu, ''));
    await run(['check', '--repository-only', WITHOUT_INDEX]);
  });
}
