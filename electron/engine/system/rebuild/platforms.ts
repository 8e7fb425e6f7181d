/** The table of platforms that can be rebuilt. */
import type { Snapshot } from '../../../contract/snapshot.ts';
import { COMPOSE } from './compose/compose-platform.ts';
import type { RebuildPlatform } from './platform.ts';
import { SYSTEMD } from './systemd/systemd-platform.ts';

const PLATFORMS: Readonly<Partial<Record<Snapshot['runtime']['kind'], RebuildPlatform>>> = {
  compose: COMPOSE,
  systemd: SYSTEMD,
};

export function platformOf({ runtime }: Snapshot): RebuildPlatform {
  const platform = PLATFORMS[runtime.kind];
  if (platform === undefined) throw new Error(`no rebuild platform for ${runtime.kind}`);
  return platform;
}
