/** What the compiler needs from the platforms. Its callers pass in `PLATFORM_STEPS` from `platforms/steps.ts`. */
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { StepAction } from '../../../../contract/step.ts';
import type { SourceKind } from '../../../../contract/system.ts';
import type { LoadTarget } from '../../../databases/core/load-target.ts';
import type { RebuildSite, RebuildTarget, SiteActions } from '../rebuild/rebuild-target.ts';
import type { StepPlacer } from '../step-placer.ts';

export interface PlatformCompiler {
  rebuild(site: RebuildSite): RebuildTarget & SiteActions;
  /**
   * Returns the actions that load a staged backup, or null if the restore does not need this platform. Every platform is
   * asked, because any system file can have such a target.
   */
  load?(stage: StageRequest, target: LoadTarget, placer: StepPlacer): StepAction[] | null;
}

export type PlatformSteps = Readonly<Record<SourceKind, PlatformCompiler>>;
