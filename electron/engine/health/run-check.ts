/** Runs one client check against a site, and returns its rows. */
import { type ClientCheck, titleOfCheck } from '../../contract/health-checks.ts';
import { type HealthRow, originOf } from '../../contract/health-results.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import type { Clock } from '../base/platform/clock.ts';
import { checkPage } from './check-page.ts';
import { checkProtocol } from './check-protocol.ts';
import { checkScript } from './check-script.ts';
import { checkZone } from './check-zone.ts';
import { type CheckedSite, type Outcome, skipped, unknown } from './checked-site.ts';

/** Longer than the time for which resolvers commonly cache a missing name. */
const DEFAULT_WITHIN = '30s';
const RETRY_MS = 3_000;

export function toRows(check: ClientCheck, outcomes: readonly Outcome[]): HealthRow[] {
  const title = titleOfCheck(check);
  return outcomes.map(({ name = title, result, detail }) => ({
    check: title,
    name,
    origin: originOf(check),
    result,
    detail,
  }));
}

async function request(check: Exclude<ClientCheck, { script: string }>, site: CheckedSite): Promise<Outcome> {
  if (site.address === '') return unknown('The address of the new site is not known.');
  if ('dns' in check) return checkZone(check, site);
  return 'page' in check ? checkPage(check, site) : checkProtocol(check, site);
}

async function attempt(check: ClientCheck, site: CheckedSite): Promise<Outcome[]> {
  if ('script' in check) return checkScript(check, site);
  const outcome = await request(check, site);
  // Nobody has asked for this check, so it must not demand a program.
  if (outcome.cause === 'missing-program' && check.proposed === true) return [skipped(outcome.detail)];
  const { inside } = site.client;
  if (outcome.cause !== 'unreachable' || inside === undefined) return [outcome];
  // A firewall can name an interface or a client address that the sandbox does not have.
  const { result } = await request(check, { ...site, client: inside });
  if (result !== 'passed') return [outcome];
  return [skipped("It passes on the server itself, but its firewall does not admit the sandbox's client.")];
}

/** @param patience If set, a failed check is repeated, because a new site may still be starting. */
export async function runCheck(
  check: ClientCheck,
  site: CheckedSite,
  patience?: { clock: Clock; signal: AbortSignal },
): Promise<HealthRow[]> {
  const begun = patience?.clock.uptime() ?? 0;
  const deadline = begun + durationSeconds(check.within ?? DEFAULT_WITHIN) * 1000;
  for (;;) {
    const outcomes = await attempt(check, site);
    patience?.signal.throwIfAborted();
    const hasFailed = outcomes.some(({ result }) => result === 'failed');
    if (!hasFailed || patience === undefined || patience.clock.uptime() >= deadline) return toRows(check, outcomes);
    await patience.clock.sleep(RETRY_MS, patience.signal);
  }
}
