/** Plans the targets and steps of a Compose project. */
import { posix } from 'node:path';
import type { StandardStep } from '../../../contract/listed-step.ts';
import type { ComposeProject } from '../../../contract/snapshot.ts';
import type { PlatformPlanning, TargetPlan } from '../platform.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import type { Target } from '../../../contract/system.ts';

export const COMPOSE_PLANNING: PlatformPlanning<ComposeProject> = {
  prepare({ images }, hasDatabase) {
    const first: StandardStep[] = hasDatabase ? ['load-database-images'] : [];
    const rest: StandardStep[] = images.length > 0 ? ['load-images'] : [];
    return {
      title: 'Load images',
      steps: [...first, ...rest],
      install: [{ do: 'install', needs: ['overwrite'] }],
      start: 'start-database',
      beforeDatabase: first,
      beforeVerifying: rest,
    };
  },
  canStop: () => true,
  applicationTarget,

  filesTarget(plan, item) {
    const name = escapeTemplate(item.name);
    if (item.kind === 'folder') return plan.add(posix.basename(item.name), { folder: name, on: plan.site });
    const { volumes, project } = plan.deployment.runtime;
    const own = volumes.find(({ key }) => key === item.name)?.name;
    const other = own === undefined || own === `${project}_${item.name}` ? undefined : escapeTemplate(own);
    return plan.add(item.name, { volume: name, name: other, on: applicationTarget(plan) });
  },

  databaseLogin(plan, { id, administrator }) {
    const on = plan.add(`${id}-container`, { container: escapeTemplate(id), on: applicationTarget(plan) });
    return { user: administrator, password_from_env: true, on };
  },

  // A Compose file does not say where the engine stores a volume, but it does say how that path ends.
  pathOf({ kind, name, path }, { volumes }) {
    const volume = kind === 'volume' && volumes.find(({ key }) => key === name);
    return path ?? (volume ? `/${volume.name}/_data` : null);
  },
  importFolder: ({ runtime }) => `${runtime.folder}/blackstart-import`,
};

function applicationTarget({ deployment, site, add }: TargetPlan<ComposeProject>): string {
  return add('app', projectTarget(deployment.runtime, site));
}

/** Compose finds these files without being told. */
const DEFAULT_FILES = /^(?:docker-)?compose\.ya?ml(?: (?:docker-)?compose\.override\.ya?ml)?$/u;

function projectTarget(runtime: ComposeProject, on: string): Exclude<Target, 'laptop'> {
  const { folder, project, engine } = runtime;
  const relative = (path: string): string => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : path);
  const unlessDefault = (words: string[], pattern: RegExp): string[] | undefined =>
    words.length === 0 || pattern.test(words.join(' ')) ? undefined : words.map(escapeTemplate);
  return {
    compose: escapeTemplate(folder),
    project: escapeTemplate(project),
    files: unlessDefault(runtime.files.map(relative), DEFAULT_FILES),
    env_files: unlessDefault(runtime.env_files.map(relative), /^\.env$/u),
    profiles: unlessDefault(runtime.profiles, /^$/u),
    find_by: runtime.origin && (runtime.origin === 'container' ? 'name' : 'labels'),
    engine: engine === 'docker' ? undefined : engine,
    on,
  };
}
