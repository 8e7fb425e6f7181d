/** Forecasts the upload of a live recovery, with an entered or a measured link speed. No side effects. */
import { bitsOnLink, parseLinkSpeed } from '../../contract/link-speed.ts';
import { hasUnrestored, hasUsedLink, isComplete, type RunCoverage } from '../../contract/recovery-time.ts';
import type { Runbook } from '../../contract/runbook.ts';
import {
  mergeParallel,
  startOf,
  type LinkSpeed,
  secondsToSend,
  type SentData,
  type Transfer,
} from '../../contract/transfer-forecast.ts';
import type { RecoverySizes } from './restored-sizes.ts';

/** A smaller or shorter transfer mostly measures buffers and the time to connect. */
const LEAST = { bytes: 20e6, ms: 2_000 };

export interface PastRun {
  system: string;
  coverage?: RunCoverage | undefined;
}

/** What decides the route of a restic or Borg repository in a live recovery. */
export interface RouteChoice {
  fetch_on_target?: boolean | undefined;
  is_attack?: boolean | undefined;
}

/**
 * Returns undefined if nothing crosses a link. An entered speed wins, because a sandbox may be on another link.
 * @param choice Without one, the relay is assumed, because an attack allows no other route.
 */
export function forecastTransfer(
  { front, system }: Runbook,
  sizes: Pick<RecoverySizes, 'sent' | 'software' | 'fetchable' | 'reachable' | 'isReplacement' | 'isLowerBound'>,
  runs: readonly PastRun[],
  choice?: RouteChoice,
): Transfer | undefined {
  if (sizes.sent === 0) return undefined;
  const unpacked = { software: sizes.software, data: sizes.sent - sizes.software };
  const packing = findPacking(front.system, runs);
  const isFetched = sizes.isReplacement || choice?.fetch_on_target === true;
  // A rehearsal relays a repository's compressed packs, whereas this laptop would stream the plain files.
  const dataRatio = isFetched || sizes.fetchable === 0 ? packing.data : 1;
  const direct = isFetched && choice !== undefined && choice.is_attack !== true ? sizes.reachable : 0;
  const bytes = Math.round(unpacked.software * packing.software + (unpacked.data - direct) * dataRatio);
  const entered = parseLinkSpeed(system?.definition.link_speed ?? '');
  const speed: LinkSpeed | null =
    entered === null ? measureSpeed(front.system, runs) : { bits_per_s: entered, source: 'entered' };
  return {
    bytes,
    unpacked,
    ...(direct > 0 && { direct_bytes: Math.round(direct * dataRatio) }),
    is_lower_bound: sizes.isLowerBound,
    speed,
    seconds: speed && secondsToSend(bytes, speed),
  };
}

/** Only a complete rehearsal has sent everything that was expected. */
function findPacking(system: string, runs: readonly PastRun[]): NonNullable<RunCoverage['packing']> {
  const endOf = ({ sent = [] }: RunCoverage): number => Math.max(0, ...sent.map(({ until }) => until));
  const [latest] = runs
    .flatMap((run) => (run.system === system ? (run.coverage ?? []) : []))
    .filter((coverage) => coverage.packing !== undefined && isComplete(coverage) && !hasUnrestored(coverage))
    .toSorted((a, b) => endOf(b) - endOf(a));
  return latest?.packing ?? { software: 1, data: 1 };
}

/** Uses the system's latest run that sent enough. Its fastest period counts, because a database may limit the others. */
export function measureSpeed(system: string, runs: readonly PastRun[]): LinkSpeed | null {
  const sentBy = ({ coverage }: PastRun): SentData[] =>
    coverage && hasUsedLink(coverage) ? (coverage.sent ?? []) : [];
  const periods = mergeParallel(runs.flatMap(sentBy)).filter(({ bytes, ms }) => bytes >= LEAST.bytes && ms >= LEAST.ms);
  const [latest] = runs
    .filter((run) => run.system === system)
    .map((run) => periods.filter((period) => sentBy(run).some((own) => overlaps(period, own))))
    .filter((own) => own.length > 0)
    .toSorted((a, b) => (b[0]?.until ?? 0) - (a[0]?.until ?? 0));
  if (latest === undefined) return null;
  const speeds = latest.map(({ bytes, ms }) => Math.round((bitsOnLink(bytes) * 1000) / ms));
  return { bits_per_s: Math.max(...speeds), source: 'measured' };
}

const overlaps = (a: SentData, b: SentData): boolean => startOf(a) < b.until && startOf(b) < a.until;
