/** Takes one restore point to the staging area on its target, by the first route that works. */
import { createTemporaryFolder, removeRestoredFolder } from '../../base/tool/temporary-folder.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { openPoint } from './open-point.ts';
import { chooseRoutes, type RouteChoice, type RouteId } from './routes/choose-routes.ts';
import { asDataDirectory } from './routes/data-directory.ts';
import { dumpOnTarget } from './routes/dump-on-target.ts';
import { folderOnTarget } from './routes/folder-on-target.ts';
import { type OpenedPoint, type Restored, type Route, RouteClosed, type SelectedPoint } from './routes/route.ts';
import { throughLaptop } from './routes/through-laptop.ts';
import { asVeleroClaim } from './routes/velero-claim.ts';

const ROUTES: Readonly<Record<RouteId, Route>> = {
  'velero-claim': asVeleroClaim,
  'data-directory': asDataDirectory,
  'folder-on-target': folderOnTarget,
  'dump-on-target': dumpOnTarget,
  'through-laptop': throughLaptop,
};

/** @throws EngineError if the requested data is missing from the backup or is ambiguous */
export async function stageRestorePoint(selected: SelectedPoint, context: BackupContext): Promise<Restored> {
  const scratchDir = createTemporaryFolder(context.scratchDir);
  try {
    const point = await openPoint(selected, scratchDir, context);
    if ('outcome' in point) return point;
    const routes = chooseRoutes(point);
    return await withStoredCredentials(point.spec, context, (withKeys) => firstThatWorks(routes, point, withKeys));
  } finally {
    await removeRestoredFolder(scratchDir);
  }
}

async function firstThatWorks(routes: RouteChoice[], point: OpenedPoint, context: BackupContext): Promise<Restored> {
  const notes: string[] = [];
  for (const route of routes) {
    const result = await tryRoute(route, point, context);
    if (!(result instanceof RouteClosed))
      return 'outcome' in result ? result : { ...result, notes: [...notes, ...result.notes] };
    const obstacle = context.redactor.text(result.message);
    context.progress(`${route.instead} ${obstacle}`);
    if (route.id === 'data-directory')
      notes.push(`The database was loaded as a dump, without the backup's system identifier, because ${obstacle}.`);
  }
  throw new Error('the last route has closed');
}

async function tryRoute(
  route: RouteChoice,
  point: OpenedPoint,
  context: BackupContext,
): Promise<Restored | RouteClosed> {
  if (route.obstacle !== null) return new RouteClosed(route.obstacle);
  try {
    return await ROUTES[route.id](point, context);
  } catch (thrown) {
    if (thrown instanceof RouteClosed) return thrown;
    throw thrown;
  }
}
