/** Runs one client check against a site, and returns its rows. */
import { isIP } from 'node:net';
import { type ClientCheck, titleOfCheck, type PageCheck, type ZoneCheck } from '../../contract/health-checks.ts';
import { type HealthRow, originOf } from '../../contract/health-results.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import type { Clock } from '../base/platform/clock.ts';
import { checkProtocol } from './check-protocol.ts';
import { checkScript } from './check-script.ts';
import {
  type CheckedSite,
  type Outcome,
  skipped,
  unknown,
  failed,
  isOldAddress,
  missingProgram,
  passed,
  unreachable,
} from './checked-site.ts';
import { toSentence, pluralize } from '../../contract/wording.ts';
import { hostOf } from '../runbooks/system-file/health-check-address.ts';
import { type ClientAnswer, CURL_NOT_CONNECTED, CURL_TIMED_OUT, inBrackets, runClient } from './run-client.ts';
import { isInZone } from './site-names.ts';
import { listSome } from '../backups/contents/list-some.ts';
import { readPageAnswer, judgePageAnswer, pageCommand } from '../rebuild/page-request.ts';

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

const REFUSALS = [401, 403];

/** Returns the address that a client connects to, or why it has none. */
async function findAddress(host: string, site: CheckedSite): Promise<string | Outcome> {
  const { client, moves, usesRealDns } = site;
  const { pins, nameservers, zones } = client.names;
  if (isIP(host) !== 0) return moves[host] ?? host;
  const isServedBySite = zones.some((zone) => isInZone(host, zone));
  // Until the cutover, any other name of the system's checks leads to its own server.
  if (!usesRealDns && !isServedBySite) return pins.get(host) ?? site.address;
  const addresses = (await client.ask([host], nameservers)).get(host) ?? [];
  const old = addresses.find((address) => isOldAddress(address, site));
  if (old !== undefined) return failed(`${host} has the old address ${old}.`);
  return addresses[0] ?? unreachable(`${host} does not resolve.`);
}

/** A renewal often needs the DNS change, so an expired certificate does not hold up the cutover. */
function judgeAnswer(check: PageCheck, { status, stdout, stderr, reason }: ClientAnswer, isFinal: boolean): Outcome {
  const answer = readPageAnswer(stdout.text, stderr.text);
  const error = toSentence(answer.error ?? reason ?? '');
  if (status === CURL_NOT_CONNECTED || status === CURL_TIMED_OUT) return unreachable(error);
  if (status !== 0 && answer.certificate === undefined) return failed(error);
  const fault = judgePageAnswer(answer, check.refused === true ? REFUSALS : [check.status ?? 200], check.contains);
  if (fault !== null) return failed(fault);
  if (answer.certificate === undefined) return passed();
  return answer.certificate === 'expired' && !isFinal
    ? passed('The certificate has expired. Renew it.')
    : failed(`The certificate was rejected: ${error}`);
}

/** Requests a page under its real name, and verifies its certificate. */
async function checkPage(check: PageCheck, site: CheckedSite): Promise<Outcome> {
  const address = await findAddress(hostOf(check.page), site);
  if (typeof address !== 'string') return address;
  const argv = pageCommand(check.page, ['--connect-to', `::${inBrackets(address)}:`]);
  const answer = await runClient(site.client, { argv, stdin: Buffer.from(site.trustAnchors) });
  return answer === null ? missingProgram('curl', site.client) : judgeAnswer(check, answer, site.usesRealDns);
}

/** Other names come and go with their clients, so a restore point need not have them. */
function listServerNames({ dns }: ZoneCheck, { zones, serverAddresses }: CheckedSite): string[] {
  const { names = [] } = zones.find(({ zone }) => zone === dns.toLowerCase().replace(/\.$/u, '')) ?? {};
  const isOfServer = (address: string): boolean => isIP(address) === 4 && serverAddresses.includes(address);
  return names.flatMap(({ name, addresses }) => (/^\w[\w.-]*$/u.test(name) && addresses.some(isOfServer) ? name : []));
}

/** Asks the system's DNS server for the names that led to the site's servers in production. */
async function checkZone(check: ZoneCheck, site: CheckedSite): Promise<Outcome> {
  const names = listServerNames(check, site);
  if (names.length === 0) return unknown(`Production's baseline has no name in ${check.dns} that leads to a server.`);
  const answers = await site.client.ask(names, [site.address]);
  if (answers.size === 0) return unreachable(`The DNS server at ${site.address} has no answer for ${listSome(names)}.`);
  const missing = names.filter((name) => !answers.has(name));
  const stale = names.filter((name) => answers.get(name)?.some((address) => isOldAddress(address, site)));
  const faults = [
    stale.length > 0 && `${pluralize(stale.length, 'name has', 'names have')} an old address: ${listSome(stale)}.`,
    missing.length > 0 && `${pluralize(missing.length, 'name does', 'names do')} not resolve: ${listSome(missing)}.`,
  ].filter((fault) => fault !== false);
  return faults.length > 0 ? failed(faults.join(' ')) : passed(`${pluralize(names.length, 'name', 'names')}.`);
}
