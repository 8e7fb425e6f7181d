/** Restores an RDS database for a run, in its own region or else in one with a copy. */
import { createHash } from 'node:crypto';
import { EngineError } from '../../contract/errors.ts';
import { placementIn, type RdsRestore } from '../../contract/rds.ts';
import { iso } from '../../contract/wording.ts';
import { AwsFailed, RdsApi, type RdsHost } from './rds-api.ts';
import type { History } from './records.ts';
import { findReplacement } from './replacement.ts';
import { type Copy, restoreDatabase } from './restore-database.ts';
import { findPoint, readRegion, type RegionContent, type RestorePoint, selectPoint } from './restore-points.ts';
import { planSettings } from './settings.ts';

/** With the ending of a member, an identifier has at most 63 characters. */
const LONGEST_NAME = 59;
const SERVICE_DOWN = /^(?:5\d\d|ServiceUnavailable|InternalFailure)$/u;

type Print = (line: string) => void;

interface Wanted {
  time: number | undefined;
  copy: string;
}

export const nameOfCopy = (source: string, ending: string): string =>
  `${source.slice(0, LONGEST_NAME - ending.length - 1).replace(/-+$/u, '')}-${ending}`;

/** Another time or snapshot gives another name and tag, so that it is never answered with the earlier database. */
function identifyCopy({ source, as }: RdsRestore, runId: string, { time, copy }: Wanted): Copy {
  const choice = copy || (time === undefined ? '' : iso(time));
  const token = choice === '' ? runId : `${runId}-${createHash('sha256').update(choice).digest('hex').slice(0, 6)}`;
  return { name: as || nameOfCopy(source, token), token };
}

/** Aurora's windows stay in their own region. */
const mayLackWindows = ({ api, unlisted }: RegionContent, { regions }: RdsRestore): boolean =>
  unlisted?.kind === 'instance' || (unlisted !== undefined && api.region === regions[0]?.aws);

/** A refused login is no outage, so it must not lead to an older copy. */
async function findRegion(request: RdsRestore, wanted: Wanted, host: RdsHost, print: Print): Promise<RegionContent> {
  for (const target of request.regions) {
    const isLast = target === request.regions.at(-1);
    try {
      const region = await readRegion(new RdsApi(target, host), request.source);
      const hasPoint = findPoint(region.points, wanted.time, wanted.copy) !== undefined;
      if (isLast || hasPoint || mayLackWindows(region, request)) return region;
      print(`RDS in ${target.aws} has no such restore point.`);
    } catch (thrown) {
      if (isLast || !(thrown instanceof AwsFailed) || !SERVICE_DOWN.test(thrown.awsCode ?? '500')) throw thrown;
      print(thrown.message);
    }
  }
  throw new Error('a restore has no region');
}

/** Returns a time in whole seconds that selects the point's latest data. */
const endOf = ({ to }: RestorePoint): number => Math.ceil(to / 1000) * 1000;
const formatEnd = (point: RestorePoint): string => iso(endOf(point)).replace('.000', '');

/** A window that was not listed could have later data than the point. */
function requireListing({ points, unlisted }: RegionContent, { time, copy }: Wanted): void {
  if (unlisted === undefined || copy !== '') return;
  const point = findPoint(points, time);
  if (point !== undefined && (point.isOpen === true || (time ?? Infinity) <= endOf(point))) return;
  const instead =
    point === undefined
      ? ''
      : ` To restore ${point.snapshot ?? 'older data'} instead, set the point in time to ${formatEnd(point)}.`;
  throw new EngineError(
    'refused',
    `The automated backups of the ${unlisted.kind} were not listed. ${unlisted.reason}`,
    {
      hint: `Update the aws command, or give your login that permission.${instead}`,
    },
  );
}

/** The latest data may be that of an empty successor, so only the operator can choose. */
function requireChoice(region: RegionContent, source: string, wanted: Wanted, history: History, print: Print): void {
  const replacement = findReplacement(region, source, history);
  if (replacement === null) return;
  const { earlier, text } = replacement;
  if (earlier === undefined || wanted.time !== undefined || wanted.copy !== '') return print(`Warning: ${text}`);
  const latest = region.points[0] ?? earlier;
  const other = latest === earlier ? '' : `, or to ${formatEnd(latest)} for the new one`;
  throw new EngineError('refused', text, {
    hint: `Set the point in time to ${formatEnd(earlier)} for the earlier database${other}.`,
  });
}

function readWanted({ time: text, copy = '' }: RdsRestore): Wanted {
  const time = text ? Date.parse(text) : undefined;
  if (!Number.isNaN(time)) return { time, copy };
  throw new EngineError('usage', `${text} is not a time.`, { hint: 'Enter one such as 2027-01-04T12:00:00Z.' });
}

/** @returns The host name of the new database. */
export async function recoverDatabase(
  request: RdsRestore,
  runId: string,
  host: RdsHost,
  print: Print,
  history: History = { seen: [], tested: undefined },
): Promise<string> {
  const wanted = readWanted(request);
  const region = await findRegion(request, wanted, host, print);
  const { api } = region;
  const isHome = api.region === request.regions[0]?.aws;
  if (mayLackWindows(region, request)) requireListing(region, wanted);
  const point = selectPoint(region.points, api.region, wanted.time, wanted.copy);
  requireChoice(region, request.source, wanted, history, print);
  const placement = placementIn(request, api.region);
  const { settings, lost } = await planSettings(region, point, { seen: history.seen, placement, isHome });
  for (const sentence of lost) print(`Warning: ${sentence}`);
  return restoreDatabase(api, { ...identifyCopy(request, runId, wanted), point, time: wanted.time, settings, print });
}
