/** Plans the targets and steps of a Compose project. */
import type { StandardStep } from '../../../contract/listed-step.ts';
import type { ComposeProject } from '../../../contract/snapshot.ts';
import type { PlatformPlanning } from '../platform.ts';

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
};
