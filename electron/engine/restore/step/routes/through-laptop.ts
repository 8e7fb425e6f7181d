/** This laptop reads the backup through all its layers, and streams the data to the target. It suits every format. */
import type { BackupContext } from '../../../backups/core/context.ts';
import { readPoint, verifyStaged } from './read-point.ts';
import type { OpenedPoint, Restored } from './route.ts';

export async function throughLaptop(point: OpenedPoint, context: BackupContext): Promise<Restored> {
  const staging = await readPoint(point, {}, context);
  return verifyStaged(point, staging, context);
}
