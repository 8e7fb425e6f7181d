/** Compiles a `rebuild` step to actions on the system's host or cluster. */
import { type RebuildVerb, SITE_HANDOVER, SNAPSHOT_CAPTURES } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import { type SnapshotSettings, sourceKindOf, type SystemFile } from '../../../../contract/system.ts';
import { TargetError } from '../targets/target-behaviour.ts';
import type { StepPlacer } from '../step-placer.ts';
import { databaseActions, unsealActions, listDatabaseServers } from './database-actions.ts';
import { CLIENT_CHECKS, healthActions } from './health-actions.ts';
import { reviewedPackageActions } from './host-actions.ts';
import type { RebuildSite, RebuildTarget, SiteActions } from './rebuild-target.ts';
import type { WrittenStep } from '../../../../contract/written-step.ts';
import { withOwnPage } from '../health-check.ts';
import { task } from './declared-tasks.ts';
import { taskCaptures } from './task-values.ts';
import { scriptActions } from './script-steps.ts';
import type { PlatformSteps } from '../platforms/platform-steps.ts';

export const REBUILD_BUDGETS: Readonly<Record<RebuildVerb, string>> = {
  provision: '15m',
  'check-target': '1m',
  'check-old-site': '30s',
  'restore-rds': '30m',
  'load-database-images': '3m',
  'load-images': '5m',
  install: '1m',
  'start-database': '2m',
  'verify-data': '2m',
  unseal: '10m',
  import: '30m',
  start: '2m',
  'health-check': '5m',
  compare: '1m',
  'hand-over': '30s',
  'client-checks': '2m',
  'switch-dns': '2m',
  'update-system-file': '30s',
};

/** @throws TargetError if the system has no snapshots. */
export function requireSnapshots(system: SystemFile | null): { system: SystemFile; settings: SnapshotSettings } {
  if (system?.snapshot !== undefined) return { system, settings: system.snapshot };
  throw new TargetError(
    'A rebuild step requires a system with snapshots.',
    'Run: blackstart system add NAME --from ssh://USER@HOST',
    ['kind'],
  );
}

/** `verify-data` is compiled to a check instead. */
type CommandVerb = Exclude<RebuildVerb, 'verify-data'>;

export function compileRebuild(
  verb: CommandVerb,
  placer: StepPlacer,
  platforms: PlatformSteps,
  step?: WrittenStep,
): StepAction[] {
  const { system, settings } = requireSnapshots(placer.resolver.system);
  const host = placer.place();
  const site: RebuildSite = {
    system: withOwnPage(system, step),
    placer,
    host,
    databases: listDatabaseServers(placer.resolver, host.name),
    there: (argv, readsInput) => placer.at(host, argv, { readsInput }),
  };
  const actions = actionsOfVerb(verb, site, platforms[sourceKindOf(settings)].rebuild(site));
  if (actions.length > 0) return actions;
  throw new TargetError(`This system has nothing to do for ${verb}.`, 'Remove the step.', ['do']);
}

function actionsOfVerb(verb: CommandVerb, site: RebuildSite, target: RebuildTarget & SiteActions): StepAction[] {
  const databases = site.databases.map((place) => databaseActions(site, place));
  switch (verb) {
    case 'provision':
      return scriptActions(site.system, 'provision');
    case 'switch-dns':
      return scriptActions(site.system, 'dns');
    case 'check-target':
      return [SELECT_SNAPSHOT, ...target.describe(), ...target.inspect()];
    case 'check-old-site':
      return [
        {
          title: 'Connect to the old site',
          by_hand: target.oldSiteByHand,
          ...task('old-site', target.args),
        },
      ];
    case 'restore-rds':
      return target.restoreManaged?.() ?? [];
    case 'load-database-images':
      return target.loadDatabaseImages?.() ?? [];
    case 'load-images':
      return [...reviewedPackageActions(site), ...target.installSoftware()];
    case 'install':
      return target.install();
    case 'start-database':
      return [
        ...target.startDatabase(),
        ...databases.flatMap(({ wait, accounts, settings }) => [wait, accounts, ...settings]),
      ];
    case 'unseal':
      return site.databases.flatMap((place) => unsealActions(site.placer, place));
    case 'import':
      return target.importBackups?.() ?? [];
    case 'start':
      return [...databases.map(({ grants }) => grants), ...target.start()];
    case 'health-check':
      return healthActions(site, target);
    case 'compare':
      return [...(target.beforeComparison?.() ?? []), ...target.compare()];
    case 'hand-over':
      return [...(target.beforeHandOver?.() ?? []), ...handOverActions(target)];
    case 'client-checks':
      return [CLIENT_CHECKS];
    case 'update-system-file':
      return [...moveActions(site, target), ...(target.afterCutover?.() ?? [])];
  }
}

function handOverActions(target: SiteActions): StepAction[] {
  const list = {
    title: 'List the DNS records, the paused services, the kept items and the remaining work',
    ...target.handOver(),
    ...taskCaptures({ [SITE_HANDOVER]: 'string' }),
  };
  return [list, ...(target.startTunnels?.('hand-over') ?? [])];
}

/** This step follows the cutover in every runbook, so the tunnels need no step of their own. */
function moveActions({ host }: RebuildSite, target: SiteActions): StepAction[] {
  const move = {
    title: `Save the new address of target ${host.name}`,
    ...(target.move?.() ?? task('move-site', target.args)),
  };
  return [move, ...(target.startTunnels?.('cutover') ?? [])];
}

const SELECT_SNAPSHOT: StepAction = {
  title: 'Select the snapshot',
  by_hand: 'Use the last snapshot that was taken before the restore point.',
  ...task('select-snapshot', { snapshot: '{{snapshot}}' }),
  ...taskCaptures(SNAPSHOT_CAPTURES),
};
