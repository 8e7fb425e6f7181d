/** Each platform's part of the kit's recovery script. */
import type { SourceKind } from '../../contract/system.ts';
import type { Rebuild } from '../script-writer/recorder.ts';
import type { SiteSteps } from '../script-writer/site-steps.ts';
import { ComposeSteps } from './compose/script/steps.ts';
import { JobSteps } from './jobs/script/steps.ts';
import { ClusterSteps } from './kubernetes/script/steps.ts';
import { ServerSteps } from './server/script/steps.ts';
import { SystemdSteps } from './systemd/script/steps.ts';

export const SITE_STEPS: Readonly<Record<SourceKind, new (rebuild: Rebuild) => SiteSteps>> = {
  compose: ComposeSteps,
  systemd: SystemdSteps,
  jobs: JobSteps,
  server: ServerSteps,
  kubernetes: ClusterSteps,
};
