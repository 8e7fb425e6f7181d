/**
 * Tracks the address that the health check requests. In a live run it is a parameter, which is updated when the server
 * is replaced.
 */
import type { HealthCheck } from '../../../contract/application.ts';
import {
  isDirectCheck,
  listDirectChecks,
  type ListedCheck,
  listHealthChecks,
  mainCheckOf,
  pathOfCheck,
  toWorks,
} from '../../../contract/health-checks.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { THIS_LAPTOP } from './resolved-targets.ts';

type Values = Readonly<Record<string, string>>;

export const HEALTH_CHECK_ADDRESS = 'health_check_address';
export const ADDRESS_PATTERN = String.raw`^(?:https?://[^\s/@]+(?:/\S*)?|\w[\w.:-]*)$`;

const URL_IN_TEXT = /https?:\/\/[^\s'"]+/u;
const LOOPBACK = /^(?:localhost|127\.[\d.]+|::1|\/.*)$/u;

/** Returns the words that may name a server. */
export function wordsOf(works: HealthCheck): string[] {
  if ('sql' in works) return [];
  return 'http' in works ? [works.http] : works.run;
}

const normalize = (host: string): string => host.toLowerCase().replace(/^\[|\]$|\.$/gu, '');
export const hostOf = (address: string): string => normalize(URL.parse(address)?.hostname || address);
export const fillValues = (text: string, values: Values): string =>
  text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) => values[name] ?? whole);
const asToken = (text: string): RegExp =>
  new RegExp(String.raw`(?<![\w.-])(?<![^/]/)${text.replace(/[$()*+.?[\\\]^{|}]/gu, '\\$&')}(?![\w.@-])`, 'giu');

export function defaultsOf({ params = {} }: Pick<Runbook['front'], 'params'>): Values {
  return Object.fromEntries(
    Object.entries(params).flatMap(([name, param]) =>
      param.default === undefined ? [] : [[name, String(param.default)]],
    ),
  );
}

/** Returns the system's hosts as templates. SSH hosts come first, because the application runs there. */
function listServers({ places = {} }: Pick<SystemFile, 'places'>): { host: string; isSsh: boolean }[] {
  return Object.values(places)
    .flatMap((place) => {
      if (place === 'laptop') return [];
      if ('ssh' in place) return [{ host: place.ssh.slice(place.ssh.lastIndexOf('@') + 1), isSsh: true }];
      return 'host' in place && place.host !== undefined ? [{ host: place.host, isSsh: false }] : [];
    })
    .toSorted((a, b) => Number(b.isSsh) - Number(a.isSsh));
}

/** Returns the first URL in the main health check or, if it has no literal URL, the first server that it mentions. */
export function findAddress(system: SystemFile, defaults: Values): string | undefined {
  const main = mainCheckOf(system);
  const text = main === undefined ? '' : wordsOf(main).join(' ');
  const [url] = URL_IN_TEXT.exec(text) ?? [];
  const hosts = listServers(system).map(({ host }) => fillValues(host, defaults));
  return [...(url === undefined ? [] : [url]), ...hosts].find(
    (one) => new RegExp(ADDRESS_PATTERN, 'u').test(one) && !one.includes('{{') && asToken(one).test(text),
  );
}

export const replaceAddress = (word: string, address: string, replacement: string): string =>
  word.replace(asToken(address), () => replacement);

function withAddress(works: HealthCheck, address: string, replacement: string): HealthCheck {
  if ('sql' in works) return works;
  const replace = (word: string): string => replaceAddress(word, address, replacement);
  return 'http' in works ? { ...works, http: replace(works.http) } : { ...works, run: works.run.map(replace) };
}

/** Replaces the address in every direct check. */
export function withAddressInChecks(system: SystemFile, address: string, replacement: string): SystemFile['works'] {
  const replace = (check: ListedCheck) => (isDirectCheck(check) ? withAddress(check, address, replacement) : check);
  return toWorks(listHealthChecks(system).map(replace));
}

/** Returns the path of each word of the direct checks that may name a server. */
export function listAddressFields(system: Pick<SystemFile, 'works'>): { path: string[]; word: string }[] {
  return listDirectChecks(system).flatMap((check) => {
    const at = pathOfCheck(system, check).map(String);
    const pathOf = (index: number): string[] => ('http' in check ? [...at, 'http'] : [...at, 'run', String(index)]);
    return wordsOf(check).map((word, index) => ({ path: pathOf(index), word }));
  });
}

/** Returns the URL of the main health check, if that is a request. */
export function mainUrlOf(system: Pick<SystemFile, 'works'> | undefined): string | undefined {
  const main = mainCheckOf(system);
  return main !== undefined && 'http' in main ? main.http : undefined;
}

/** Returns the parameters that contain the host that the address points to. */
export function findFollowedHosts(system: SystemFile, address: string, defaults: Values): string[] {
  const isLocal = LOOPBACK.test(hostOf(address));
  // A loopback address requested on a server always refers to that server, regardless of its name.
  if (isLocal && (mainCheckOf(system)?.on ?? THIS_LAPTOP) !== THIS_LAPTOP) return [];
  const same = listServers(system).filter(
    ({ host, isSsh }) => (isSsh || !isLocal) && normalize(fillValues(host, defaults)) === hostOf(address),
  );
  return same
    .filter(({ isSsh }) => isSsh === same[0]?.isSsh)
    .flatMap(({ host }) => /^\{\{(\w+)\}\}$/u.exec(host)?.[1] ?? []);
}

export function hostsFollowed({ system }: Pick<Runbook, 'system'>): readonly string[] {
  const opened = system?.opened?.[HEALTH_CHECK_ADDRESS];
  return opened !== undefined && 'follows' in opened ? opened.follows : [];
}

/** @returns The new health check address, or an empty object if `changes` do not affect it. */
export function followHost(runbook: Pick<Runbook, 'system'>, before: Values, changes: Values): Values {
  const address = before[HEALTH_CHECK_ADDRESS];
  if (address === undefined || (changes[HEALTH_CHECK_ADDRESS] ?? address) !== address) return {};
  const host = hostsFollowed(runbook)
    .filter((name) => normalize(before[name] ?? '') === hostOf(address))
    .map((name) => normalize(changes[name] ?? ''))
    .find((now) => now !== '' && now !== hostOf(address));
  return host === undefined ? {} : { [HEALTH_CHECK_ADDRESS]: withHost(address, host) };
}

/** @param address A URL or a host. */
export function withHost(address: string, host: string): string {
  return address.replace(/^(https?:\/\/)(?:\[[^\]]*\]|[^/:?#]+)|^.*$/u, (_whole, scheme: string | undefined) =>
    scheme === undefined ? host : `${scheme}${host.includes(':') ? `[${host}]` : host}`,
  );
}

/** @returns A warning if a server was replaced and the health check does not point to any current server. */
export function describeHostMismatch(
  runbook: Pick<Runbook, 'system' | 'front' | 'steps'>,
  values: Values,
): string | null {
  const { places } = runbook.system?.definition ?? {};
  const works = mainCheckOf(runbook.system?.definition);
  // The health check of a rebuild connects to the new host, whatever its address says.
  if (works === undefined || isRebuild(runbook)) return null;
  const text = fillValues(wordsOf(works).join(' '), values);
  const address = URL_IN_TEXT.exec(text)?.[0] ?? values[HEALTH_CHECK_ADDRESS];
  if (address === undefined) return null;
  const asked = hostOf(address);
  const defaults = defaultsOf(runbook.front);
  const servers = listServers({ places }).map(({ host, isSsh }) => ({
    isSsh,
    was: normalize(fillValues(host, defaults)),
    now: normalize(fillValues(host, values)),
  }));
  const moved = servers.find(({ was, now, isSsh }) => was !== now && (isSsh || was === asked));
  if (moved === undefined || servers.some(({ now, isSsh }) => now === asked && (isSsh || !moved.isSsh))) return null;
  if (LOOPBACK.test(asked) && (!moved.isSsh || (works.on ?? THIS_LAPTOP) !== THIS_LAPTOP)) return null;
  return `The server is now ${moved.now}, but the health check uses ${asked}. Make sure that ${asked} points to the new server, or change the health check address.`;
}
