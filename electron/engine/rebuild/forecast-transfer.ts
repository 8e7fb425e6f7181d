/** Forecasts the upload of a live recovery, with an entered or a measured link speed. No side effects. */
import { bitsOnLink, parseLinkSpeed } from '../../contract/link-speed.ts';
import { hasUsedLink, type RunCoverage } from '../../contract/recovery-time.ts';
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

/** Returns undefined if nothing crosses a link. An entered speed wins, because a sandbox may be on another link. */
export function forecastTransfer(
  { front, system }: Runbook,
  { sent: bytes, isLowerBound }: Pick<RecoverySizes, 'sent' | 'isLowerBound'>,
  runs: readonly PastRun[],
): Transfer | undefined {
  if (bytes === 0) return undefined;
  const entered = parseLinkSpeed(system?.definition.link_speed ?? '');
  const speed: LinkSpeed | null =
    entered === null ? measureSpeed(front.system, runs) : { bits_per_s: entered, source: 'entered' };
  return { bytes, is_lower_bound: isLowerBound, speed, seconds: speed && secondsToSend(bytes, speed) };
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
