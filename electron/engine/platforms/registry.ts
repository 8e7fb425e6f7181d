/** The table of platforms that can be rebuilt. */
import type { Snapshot } from '../../contract/snapshot.ts';
import { COMPOSE } from './compose/rebuild/compose-platform.ts';
import { KUBERNETES } from './kubernetes/rebuild/kubernetes-platform.ts';
import { onHost } from '../rebuild/on-host.ts';
import type { RebuildPlatform } from '../rebuild/platform.ts';
import { SYSTEMD } from './systemd/rebuild/systemd-platform.ts';

const PLATFORMS: Readonly<Record<Snapshot['runtime']['kind'], RebuildPlatform>> = {
  compose: onHost(COMPOSE),
  systemd: onHost(SYSTEMD),
  kubernetes: KUBERNETES,
};

export const platformOf = ({ runtime }: Snapshot): RebuildPlatform => PLATFORMS[runtime.kind];
