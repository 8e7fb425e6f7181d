/** Applies production's settings to a new database server, and restarts it if one of them needs that. */
import { posix } from 'node:path';
import type { StepAction } from '../../../../contract/step.ts';
import { databaseOf } from '../../../databases/registry.ts';
import { projectName, serviceContainers } from '../targets/compose.ts';
import type { ResolvedTarget } from '../targets/target-behaviour.ts';
import { decryptCommand, forEachInput, type RebuildSite } from './rebuild-target.ts';
import { task } from './declared-tasks.ts';

/** The command's input is the server's workload. Returns null in or beside a cluster, whose servers are never read. */
function restartCommand({ host }: RebuildSite, { parent }: ResolvedTarget): string[] | null {
  if (parent?.name === host.name) return forEachInput(1, ['systemctl restart -- "$1"']);
  const project = parent?.parent?.definition;
  if (typeof project !== 'object' || !('compose' in project)) return null;
  const { engine = 'docker', project: name = projectName(posix.basename(project.compose)) } = project;
  // Compose would also start the services that depend on this one.
  return [...forEachInput(1, [`${engine} restart -t 120 $(${serviceContainers(engine, 'running')})`]), name];
}

export function settingsActions(site: RebuildSite, place: ResolvedTarget, wait: StepAction): StepAction[] {
  const { name } = place;
  const database = databaseOf(place.definition);
  const configuration = database?.engine.server?.configuration;
  if (database === undefined || configuration === undefined) return [];
  const apply: StepAction = {
    title: `Apply the settings and locales on the server of ${name}`,
    run: site.placer.at(place, configuration.command(database.target), { readsInput: true }),
    by_hand: `The settings are under database_accounts in: ${decryptCommand(site, 'values.json.age')}`,
    ...task('database-settings', { place: name }),
  };
  const restart = restartCommand(site, place);
  if (restart === null) return [apply];
  const pending = `${name.replaceAll('-', '_').slice(0, 50)}_restart`;
  const only_if = { name: pending, is: 't' };
  return [
    apply,
    {
      title: `Check whether the server of ${name} needs a restart`,
      run: site.placer.at(place, configuration.needsRestartCommand(database.target)),
      capture: { [pending]: { regex: '^[tf]$', type: 'string' } },
    },
    {
      title: `Restart the server of ${name} (if a setting needs it)`,
      only_if,
      run: site.there(restart, true),
      by_hand: "The input is the server's id in snapshot.json.",
      ...task('database-restart', { place: name }),
    },
    { ...wait, title: `Wait for the restarted server of ${name}`, only_if },
    { ...apply, title: `Apply the remaining settings on the server of ${name}`, only_if },
  ];
}
