/** Restores an RDS database for a run, in its own region or else in one with a copy. */
import { EngineError } from '../../contract/errors.ts';
import type { RdsRestore } from '../../contract/rds.ts';
import { AwsFailed, RdsApi, type RdsHost } from './rds-api.ts';
import { restoreDatabase } from './restore-database.ts';
import { readRegion, type RegionContent, selectPoint } from './restore-points.ts';

/** With the id of a run and the ending of a member, an identifier has at most 63 characters. */
const LONGEST_SOURCE = 36;
const SERVICE_DOWN = /^(?:5\d\d|ServiceUnavailable|InternalFailure)$/u;

export const nameOfCopy = (source: string, ending: string): string =>
  `${source.slice(0, LONGEST_SOURCE).replace(/-+$/u, '')}-${ending}`;

/** A refused login is no outage, so it must not lead to an older copy. */
async function findRegion(request: RdsRestore, host: RdsHost, print: (line: string) => void): Promise<RegionContent> {
  for (const target of request.regions) {
    const isLast = target === request.regions.at(-1);
    try {
      const region = await readRegion(new RdsApi(target, host), request.source);
      if (isLast || region.points.length > 0) return region;
      print(`RDS in ${target.aws} has nothing to restore.`);
    } catch (thrown) {
      if (isLast || !(thrown instanceof AwsFailed) || !SERVICE_DOWN.test(thrown.awsCode ?? '500')) throw thrown;
      print(thrown.message);
    }
  }
  throw new Error('a restore has no region');
}

/** @returns The host name of the new database. */
export async function recoverDatabase(
  request: RdsRestore,
  runId: string,
  host: RdsHost,
  print: (line: string) => void,
): Promise<string> {
  const time = request.time ? Date.parse(request.time) : undefined;
  if (Number.isNaN(time))
    throw new EngineError('usage', `${request.time} is not a time.`, {
      hint: 'Enter one such as 2027-01-04T12:00:00Z.',
    });
  const region = await findRegion(request, host, print);
  const point = selectPoint(region.points, region.api.region, time, request.copy);
  const name = request.as || nameOfCopy(request.source, runId);
  return restoreDatabase(region, { name, token: runId, point, time, placement: request, isTest: false, print });
}
