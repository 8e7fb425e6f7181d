/** Requests a page under its real name, and verifies its certificate. */
import { isIP } from 'node:net';
import type { PageCheck } from '../../contract/health-checks.ts';
import { toSentence } from '../../contract/wording.ts';
import { script } from '../databases/core/load-target.ts';
import { hostOf } from '../runbooks/system-file/health-check-address.ts';
import { REQUEST_PAGE, UNVERIFIED_MARK } from '../runbooks/system-file/rebuild/health-actions.ts';
import {
  type CheckedSite,
  failed,
  isOldAddress,
  missingProgram,
  type Outcome,
  passed,
  unreachable,
} from './checked-site.ts';
import { type ClientAnswer, CURL, CURL_NOT_CONNECTED, CURL_TIMED_OUT, inBrackets, runClient } from './run-client.ts';
import { isInZone } from './site-names.ts';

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

function judgeResponse(check: PageCheck, status: number, page: string): Outcome {
  const wanted = check.refused === true ? REFUSALS : [check.status ?? 200];
  if (!wanted.includes(status)) return failed(`The HTTP status is ${status}, not ${wanted.join(' or ')}.`);
  const { contains = '' } = check;
  return page.includes(contains) ? passed() : failed(`The page does not contain “${contains}”.`);
}

/** A renewal often needs the DNS change, so an expired certificate does not hold up the cutover. */
function judgeAnswer(check: PageCheck, { status, stdout, stderr, reason }: ClientAnswer, isFinal: boolean): Outcome {
  const error = toSentence(/curl: \(\d+\) (.{1,300})/u.exec(stderr.text)?.[1] ?? reason ?? '');
  const isUnverified = stderr.text.includes(UNVERIFIED_MARK);
  if (status === CURL_NOT_CONNECTED || status === CURL_TIMED_OUT) return unreachable(error);
  if (status !== 0 && !isUnverified) return failed(error);
  const code = [...stderr.text.matchAll(/HTTP (\d{3})/gu)].at(-1)?.[1];
  const response = judgeResponse(check, Number(code), stdout.text);
  if (!isUnverified || response.result !== 'passed') return response;
  const hasExpired = /certificate (?:has )?expired/iu.test(error);
  return hasExpired && !isFinal
    ? passed('The certificate has expired. Renew it.')
    : failed(`The certificate was rejected: ${error}`);
}

export async function checkPage(check: PageCheck, site: CheckedSite): Promise<Outcome> {
  const address = await findAddress(hostOf(check.page), site);
  if (typeof address !== 'string') return address;
  const request = ['--connect-to', `::${inBrackets(address)}:`, '--write-out', '%{stderr}HTTP %{http_code}\\n'];
  const argv = script(REQUEST_PAGE, ...CURL, ...request, '--url', check.page);
  const answer = await runClient(site.client, { argv, stdin: Buffer.from(site.trustAnchors) });
  return answer === null ? missingProgram('curl', site.client) : judgeAnswer(check, answer, site.usesRealDns);
}
