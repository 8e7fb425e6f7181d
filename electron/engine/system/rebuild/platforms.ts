/** The table of platforms that can be rebuilt. */
import { EngineError } from '../../../contract/errors.ts';
import type { Snapshot } from '../../../contract/snapshot.ts';
import { COMPOSE } from './compose/compose-platform.ts';
import type { RebuildPlatform } from './platform.ts';

const PLATFORMS: Partial<Record<Snapshot['runtime']['kind'], RebuildPlatform>> = { compose: COMPOSE };

export function platformOf({ runtime: { kind } }: Snapshot): RebuildPlatform {
  const platform = PLATFORMS[kind];
  if (platform === undefined) throw new EngineError('refused', `A snapshot of kind ${kind} cannot be rebuilt.`);
  return platform;
}
