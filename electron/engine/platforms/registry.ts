/** The table of platforms. A kind of source without an entry is a compiler error. */
import type { SourceKind } from '../../contract/system.ts';
import { type OnPlatform, platformKindOf } from '../runbooks/system-file/platforms/models.ts';
import type { RuntimeOf, SettingsOf } from '../runbooks/system-file/platforms/platform-model.ts';
import { COMPOSE_PLATFORM } from './compose/platform.ts';
import { KUBERNETES_PLATFORM } from './kubernetes/platform.ts';
import type { Platform } from './platform.ts';
import { SYSTEMD_PLATFORM } from './systemd/platform.ts';
import { JOBS_PLATFORM } from './jobs/platform.ts';
import { SERVER_PLATFORM } from './server/platform.ts';

export const PLATFORMS: Readonly<Record<SourceKind, Platform>> = {
  compose: COMPOSE_PLATFORM,
  systemd: SYSTEMD_PLATFORM,
  jobs: JOBS_PLATFORM,
  server: SERVER_PLATFORM,
  kubernetes: KUBERNETES_PLATFORM,
} satisfies { [Kind in SourceKind]: Platform<SettingsOf<Kind>, RuntimeOf<Kind>> };

export const platformOf = (subject: OnPlatform): Platform => PLATFORMS[platformKindOf(subject)];
