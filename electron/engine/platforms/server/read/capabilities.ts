/** Reads the file capabilities in data folders. A restore never takes them from a backup, which is untrusted. */
import { type DataItem, SNAPSHOT_LIMITS, type WholeServer } from '../../../../contract/snapshot.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { sortedByPath } from '../../../snapshots/store/digest-reading.ts';
import { SLOW_ANSWER } from './disk-listing.ts';

const RECORD = /^([\da-f]{64})\t([\w=][\w,=+ -]{1,999})\t(\/.{1,1000})$/gmu;

export async function readCapabilities(
  host: ProductionHost,
  data: readonly DataItem[],
): Promise<NonNullable<WholeServer['capabilities']>> {
  const folders = data.flatMap(({ path }) => path ?? []);
  if (folders.length === 0) return [];
  const { stdout } = await host.ask('file_capabilities', folders, SLOW_ANSWER);
  const records = [...stdout.toString().matchAll(RECORD)];
  const files = records.map(([, digest = '', value = '', path = '']) => ({ path, value, digest }));
  return sortedByPath(files).slice(0, SNAPSHOT_LIMITS.items);
}
