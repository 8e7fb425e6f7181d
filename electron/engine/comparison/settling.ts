/** Decides when the services and sites of a rebuilt system have settled. No side effects. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import type { Compared, Occasion } from './occasion.ts';
import { compareState, isCutOff } from './services/compare.ts';
import {
  awaitsHealthCheck,
  failsOnBothSides,
  findExemption,
  findServiceFault,
  isUnfinished,
  secondsToConfirm,
  type ServicePair,
  UPTIME_SECONDS,
} from './services/judge-state.ts';
import { StartWatch } from './services/start-watch.ts';
import { compareSites, isSameSite } from './sites/compare.ts';
import type { MeasuredSite, MeasuredSites } from './sites/measured.ts';

/** In seconds. `total` and `wrongPage` count from the first sight, and the others from the service's start. */
export const PATIENCE = { total: 300, start: 180, recovery: 30, wrongPage: 10 } as const;

export const isUnreachable = ({ page }: MeasuredSite): boolean =>
  page === null || [502, 503, 504].includes(page.status);

export interface Pending {
  /** What is awaited, such as "Service web: Not listening on port 80". */
  reason: string;
  /** Set if only uptime is lacking, so that there is no need to measure earlier. */
  seconds?: number;
}

const pendingOf = ({ item, found }: ComparisonRow): Pending => ({ reason: `${item}: ${found}` });

export class Settling {
  readonly #occasion: Occasion;
  readonly #accepted: readonly string[];
  readonly #watch = new StartWatch();
  readonly #firstSeen = new Map<string, number>();
  #hasFailure = false;
  #isCutOff = false;
  #shortestUptime = 0;

  /** @param accepted The ids of differences that a person has accepted. */
  constructor(occasion: Occasion, accepted: readonly string[]) {
    this.#occasion = occasion;
    this.#accepted = accepted;
  }

  #isOpen({ difference }: ComparisonRow): boolean {
    return difference !== undefined && !this.#accepted.includes(difference.id);
  }

  /** After a failure the verdict is certain, so the others only get the time that they need anyway. */
  #limit(seconds: number): number {
    return this.#hasFailure ? Math.min(seconds, UPTIME_SECONDS.withoutEvidence) : seconds;
  }

  #isStarting(pair: ServicePair): boolean {
    const { state, restarts, uptime_seconds: uptime } = pair.found;
    if (restarts > 0 || (uptime ?? 0) > PATIENCE.start) return false;
    const isDatabase = this.#occasion.deployment.database_servers.some(({ id }) => id === pair.found.name);
    if (isDatabase && awaitsHealthCheck(pair)) return true;
    return state === 'starting' || findServiceFault(pair, this.#occasion)?.code === 'ports';
  }

  /** @param elapsed The seconds since the first measurement. */
  pendingServices(pairs: readonly ServicePair[], elapsed: number): Pending[] {
    const required = pairs.filter((pair) => findExemption(pair, this.#occasion) === null && !failsOnBothSides(pair));
    const areOthersStarting = required.some((pair) => this.#isStarting(pair));
    const failed = required.filter(({ found }) => this.#watch.hasFailed(found, areOthersStarting));
    const others = required.filter((pair) => !failed.includes(pair));
    const uptimes = others.flatMap(({ found }) => found.uptime_seconds ?? []);
    const failures = failed.map((pair) => compareState(pair, this.#occasion));
    this.#hasFailure = failures.some((row) => this.#isOpen(row) && row.difference?.effect === 'not-ready');
    this.#isCutOff = required.some((pair) => isCutOff(pair, this.#occasion));
    this.#shortestUptime = uptimes.length === 0 ? elapsed : Math.min(...uptimes);
    const tasks = pairs.filter(isUnfinished).flatMap((pair) => this.#pendingTask(pair));
    return [...tasks, ...others.flatMap((pair) => this.#pendingService(pair, elapsed))];
  }

  #pendingTask({ found }: ServicePair): Pending[] {
    const isOverdue = (found.uptime_seconds ?? 0) >= this.#limit(PATIENCE.recovery);
    return isOverdue ? [] : [{ reason: `Service ${found.name} has not finished` }];
  }

  /** Gives a wrong page its full time again. */
  expectOtherPages(): void {
    this.#firstSeen.clear();
  }

  #pendingService(pair: ServicePair, elapsed: number): Pending[] {
    const row = compareState(pair, this.#occasion);
    const fault = findServiceFault(pair, this.#occasion);
    const uptime = pair.found.uptime_seconds ?? elapsed;
    const waitUpTo = (seconds: number): Pending[] => (uptime < this.#limit(seconds) ? [pendingOf(row)] : []);
    if (fault !== null && !this.#isOpen(row)) return waitUpTo(UPTIME_SECONDS.withoutEvidence);
    if (fault?.code === 'down' || awaitsHealthCheck(pair)) return waitUpTo(PATIENCE.total);
    if (fault !== null) return waitUpTo(fault.code === 'ports' ? PATIENCE.start : PATIENCE.recovery);
    const seconds = secondsToConfirm(pair);
    return seconds > 0 ? [{ reason: `${row.item} has only just started`, seconds }] : [];
  }

  /** Call it after `pendingServices`. */
  pendingSites(compared: Compared<MeasuredSites>, elapsed: number): Pending[] {
    if (this.#hasFailure) return [];
    return compared.found.flatMap((site) => {
      const expected = compared.expected.filter((other) => isSameSite(site, other));
      const row = compareSites({ ...compared, expected }, this.#occasion).find((entry) => this.#isOpen(entry));
      if (row?.difference === undefined) return [];
      const since = this.#firstSeen.get(row.difference.id) ?? elapsed;
      this.#firstSeen.set(row.difference.id, since);
      // Many servers open their port first, and show an error or a placeholder until the application has loaded.
      // Another system's proxy has started earlier, and answers even while the application does not.
      const isProxyDown = site.proxy_address !== undefined && site.page === null;
      const startLimit = isUnreachable(site) && !this.#isCutOff && !isProxyDown ? PATIENCE.start : PATIENCE.recovery;
      const mayStart = this.#shortestUptime < startLimit;
      return mayStart || elapsed - since < PATIENCE.wrongPage ? [pendingOf(row)] : [];
    });
  }
}
