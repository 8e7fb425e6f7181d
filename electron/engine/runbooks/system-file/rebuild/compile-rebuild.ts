/** Compiles a `rebuild` step to actions on the system's host or cluster. */
import type { RebuildVerb } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';
import type { SnapshotSettings, SystemFile } from '../../../../contract/system.ts';
import { TargetError } from '../targets/target-behaviour.ts';
import type { StepPlacer } from '../step-placer.ts';
import { healthActions } from './health-actions.ts';
import type { WrittenStep } from '../../../../contract/written-step.ts';
import { withOwnPage } from '../health-check.ts';
import { scriptActions } from './script-steps.ts';
import { modelOf } from '../platforms/models.ts';
import { listRdsRestores, rdsAction } from '../rds.ts';
import { NoSandbox } from '../resolved-targets.ts';
import { unsealActions, listDatabaseServers, listImports } from './database-targets.ts';
import { type RebuildSite, verbAction } from './verb-action.ts';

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
  'keep-standby': '5m',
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

/** @throws TargetError, or NoSandbox in a rehearsal. */
export function compileRebuild(verb: CommandVerb, placer: StepPlacer, step?: WrittenStep): StepAction[] {
  const { system, settings } = requireSnapshots(placer.resolver.system);
  const site = { system: withOwnPage(system, step), model: modelOf(settings), placer, host: placer.place() };
  const actions = actionsOfVerb(verb, site);
  if (actions.length === 0)
    throw new TargetError(`This system has nothing to do for ${verb}.`, 'Remove the step.', ['do']);
  // The rules for rehearsals cannot read the commands of a rebuild, so none may run on this laptop itself.
  if (placer.resolver.isRehearsal && site.host.definition === 'laptop') throw new NoSandbox(site.host.name);
  return actions;
}

function actionsOfVerb(verb: CommandVerb, site: RebuildSite): StepAction[] {
  const { system, model, placer, host } = site;
  switch (verb) {
    case 'provision':
      return scriptActions(system, 'provision');
    case 'switch-dns':
      return scriptActions(system, 'dns');
    case 'unseal':
      return listDatabaseServers(placer.resolver, host.name).flatMap((place) => unsealActions(placer, place));
    case 'health-check':
      return healthActions(site);
    case 'restore-rds': {
      const restores = listRdsRestores(system).map(rdsAction);
      return restores.length === 0 ? [] : [...restores, verbAction(verb, site)];
    }
    case 'load-database-images':
      return model.hasContainers ? [verbAction(verb, site)] : [];
    case 'import':
      return model.sandbox === 'containers' && listImports(placer.resolver).length > 0 ? [verbAction(verb, site)] : [];
    default:
      return [verbAction(verb, site)];
  }
}
