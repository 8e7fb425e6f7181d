/** What each step of a rebuild does. The platform supplies the parts that differ. */
import { moveSite, handOver } from './hand-over.ts';
import { platformOf } from './registry.ts';
import type { EngineCall } from '../../contract/engine-work.ts';
import { createTurns } from '../base/platform/turns.ts';
import { runClientChecks } from '../health/client-checks.ts';
import type { RebuildContext } from '../rebuild/context.ts';
import { prepareServers, applyGrants } from '../rebuild/database-servers.ts';
import { chooseSnapshot, checkTarget, checkOldSite } from './check-target.ts';
import { compareWithProduction } from './compare-rebuild.ts';
import { mountClaim, dryRunClaimPod } from './kubernetes/rebuild/claim-pod.ts';
import { requireVeleroBackup, restoreWithVelero } from './kubernetes/velero/restore-claim.ts';

/** Systems share the signature of their folder, which must not be renewed while another file in it is being changed. */
const takeTurn = createTurns();

/** @throws RebuildProblem or EngineError, which fail the step */
export async function runVerb(call: EngineCall, context: RebuildContext): Promise<void> {
  const platform = platformOf(context.settings);
  const { standby } = context;
  switch (call.do) {
    case 'check-target':
      await chooseSnapshot(context);
      await platform.beforeCheck?.(context);
      return checkTarget(context);
    case 'check-old-site':
      return checkOldSite(context);
    case 'restore-rds':
      return platform.useManagedDatabases?.(context);
    case 'load-database-images':
      return platform.loadDatabaseImages?.(context);
    case 'load-images':
      await standby?.beforeSoftware?.(context);
      return platform.installSoftware(context);
    case 'install':
      await standby?.beforeRestores(context);
      await context.recordSecrets?.(new Map());
      return platform.install(context);
    case 'start-database':
      await standby?.beforeDatabases?.(context);
      await platform.startDatabases?.(context);
      return prepareServers(context);
    case 'import':
      return platform.importBackups?.(context);
    case 'start':
      await context.waitForOthers();
      await standby?.beforeServices(context);
      await applyGrants(context);
      return platform.start(context);
    case 'request-page':
      await context.waitForOthers();
      return platform.requestPage(context, call.page);
    case 'compare':
      await context.waitForOthers();
      await platform.beforeComparison?.(context);
      return compareWithProduction(context);
    case 'hand-over':
      await platform.beforeHandOver?.(context);
      await handOver(context);
      return platform.afterHandOver?.(context);
    case 'client-checks':
      return runClientChecks(context);
    case 'update-system-file':
      await takeTurn('system files', () => moveSite(context), context.signal);
      await standby?.afterCutover?.(context);
      return platform.afterCutover?.(context);
    case 'keep-standby':
      return standby?.keep?.(context);
    // A restore in place needs the rest too, and has no snapshot that would select a platform.
    case 'mount-claim':
      return mountClaim(context, call.claim);
    case 'test-claim-pod':
      return dryRunClaimPod(context, call.claim, call.stopped);
    case 'find-velero-backup':
      return requireVeleroBackup({ ...context, velero: call.velero });
    case 'restore-with-velero':
      return restoreWithVelero({ ...context, velero: call.velero });
  }
}
