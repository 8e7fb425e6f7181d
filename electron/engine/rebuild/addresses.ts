/** Replaces the old site's addresses in port bindings and configuration files. */
import { BlockList, isIP } from 'node:net';
import type { RebuildFinding } from '../../contract/rebuild.ts';
import type { Deployment, Snapshot } from '../../contract/snapshot.ts';
import { attempt } from '../base/platform/attempt.ts';
import type { ConfigFile } from '../snapshots/store/source.ts';
import { failed, passed, warning } from './findings.ts';
import type { HostFacts } from './host-facts.ts';
import { modelOf, runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { needsOf } from '../../contract/links.ts';
import { isPrivate } from '../base/platform/socket-address.ts';
import { parseHostAddress } from '../../contract/host-address.ts';
import { readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import type { RebuildContext } from './context.ts';

export type AddressMap = Record<string, string>;

export const formatAddressMap = (map: AddressMap): string =>
  Object.entries(map)
    .map((pair) => pair.join('='))
    .join(',');

/** Parses OLD=NEW pairs. Returns null unless both sides of each are valid. */
export function parsePairs(text: string, isValid: (side: string) => boolean): Record<string, string> | null {
  const pairs = text
    .split(/[\s,]+/u)
    .filter((pair) => pair !== '')
    .map((pair) => pair.split('='));
  if (!pairs.every((pair) => pair.length === 2 && pair.every(isValid))) return null;
  return Object.fromEntries(pairs.map(([old = '', now = '']) => [old, now]));
}

export const parseAddressMap = (text: string): AddressMap | null => parsePairs(text, (side) => isIP(side) !== 0);

/** Also accepts host names. */
export const parseHostMap = (text: string): AddressMap | null =>
  parsePairs(text, (side) => isIP(side) !== 0 || /^\w[\w.-]{0,252}$/u.test(side));

/** Matches whole addresses only, so 192.0.2.1 is not found in 192.0.2.10. */
function patternOf(addresses: readonly string[]): RegExp {
  const each = addresses.map((address) => {
    const literal = address.replaceAll('.', '\\.');
    if (isIP(address) === 4) return String.raw`(?<![\d.])${literal}(?!\.?\d)`;
    return isIP(address) === 6
      ? String.raw`(?<![\w:])${literal}(?![\w:])`
      : String.raw`(?<![\w.-])${literal}(?!\.?[\w-])`;
  });
  return new RegExp(each.join('|'), 'gu');
}

export function replaceAddresses(text: string, map: AddressMap): string {
  const old = Object.keys(map);
  return old.length === 0 ? text : text.replace(patternOf(old), (one) => map[one] ?? one);
}

/** Latin-1 maps each byte to one character, so a file in any encoding keeps its other bytes. */
export const textOf = ({ kind, content }: ConfigFile): string | null =>
  kind !== 'file' || content.includes(0) ? null : Buffer.from(content).toString('latin1');

export function withNewAddresses(file: ConfigFile, map: AddressMap): ConfigFile {
  const text = Object.keys(map).length === 0 ? null : textOf(file);
  if (text === null) return file;
  const replaced = replaceAddresses(text, map);
  return replaced === text ? file : { ...file, content: Buffer.from(replaced, 'latin1') };
}

export const hasAddress = (text: string, address: string): boolean => patternOf([address]).test(text);

export const filesWithAddress = (files: readonly ConfigFile[], address: string): string[] =>
  files.filter((file) => hasAddress(textOf(file) ?? '', address)).map(({ path }) => path);

/** The gateways of container networks come back with their networks. */
export function ownAddresses({ host, runtime }: Deployment): string[] {
  const networks = new BlockList();
  networks.addAddress('172.17.0.1');
  for (const subnet of runtimeFacts({ runtime }).subnets ?? []) {
    const [address = '', bits] = subnet.split('/');
    attempt(() => networks.addSubnet(address, Number(bits), isIP(address) === 6 ? 'ipv6' : 'ipv4'));
  }
  return (host?.ip_addresses ?? []).filter(
    (address) =>
      isIP(address) !== 0 &&
      !/^(?:127\.|::1$|fe80:)/u.test(address) &&
      !networks.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4'),
  );
}

/** Returns the target's address that corresponds to an old one, or null if the operator has to choose. */
function follow(old: string, all: readonly string[], { addresses }: Pick<HostFacts, 'addresses'>): string | null {
  // A sandbox has no network.
  if (addresses.length === 0) return isIP(old) === 4 ? '127.0.0.1' : '::1';
  const ofFamily = (list: readonly string[]): string[] => list.filter((one) => isIP(one) === isIP(old));
  const alike = (list: readonly string[]): string[] =>
    ofFamily(list).filter((one) => isPrivate(one) === isPrivate(old));
  const [candidates] = [ofFamily, alike].flatMap((narrow) =>
    narrow(all).length === 1 && narrow(addresses).length === 1 ? [narrow(addresses)] : [],
  );
  return candidates?.[0] ?? null;
}

/** Behind NAT, other hosts may use an address that is on none of the host's interfaces. */
export function reachedAddresses(snapshot: Deployment): string[] {
  const login = parseHostAddress(snapshot.host?.address ?? '')?.host ?? '';
  const isOutside = isIP(login) !== 0 && !/^(?:127\.|::1$)/u.test(login);
  return [...new Set([...ownAddresses(snapshot), ...(isOutside ? [login] : [])])];
}

/**
 * Returns the address under which other hosts reach the new server, for each address of the old one.
 * @param addresses Those on the new server's interfaces, if it could be inspected.
 * @param reached The one that this laptop connects to. It is used where no other corresponds.
 */
export function mapMovedHost(old: readonly string[], addresses: string[], reached: string | null): AddressMap {
  const pairs = old.flatMap((address) => {
    if (addresses.includes(address)) return [[address, address] as const];
    const now = (addresses.length === 0 ? null : follow(address, old, { addresses })) ?? reached;
    return now !== null && isIP(now) === isIP(address) ? [[address, now] as const] : [];
  });
  return Object.fromEntries(pairs);
}

/** A name is not replaced, because it may be an ordinary word in the config, or be in a certificate. */
function warnOfNames(snapshot: Snapshot, chosen: AddressMap): RebuildFinding[] {
  // A DNS server that is rebuilt too has the new addresses in its zones.
  if (snapshot.links?.resolver?.servers.some((server) => server in chosen) === true) return [];
  return needsOf(snapshot).flatMap(({ at }) => {
    if (!('host' in at) || isIP(at.host) !== 0) return [];
    const old = at.addresses.find((address) => (chosen[address] ?? address) !== address);
    if (old === undefined) return [];
    const fix = `Point that name at ${chosen[old]} before you confirm the cutover of that server.`;
    return warning('address', `The config names the host ${at.host}, which was ${old}.`, fix);
  });
}

/** @param given The parameter `addresses`. */
export function planAddresses(
  snapshot: Snapshot,
  files: readonly ConfigFile[],
  facts: HostFacts,
  given: string,
): { map: AddressMap; findings: RebuildFinding[] } {
  const chosen = parseAddressMap(given);
  if (chosen === null)
    return {
      map: {},
      findings: [
        failed('address', 'The parameter addresses is invalid.', 'Use the form 192.0.2.10=192.0.2.20, with commas.'),
      ],
    };
  const own = ownAddresses(snapshot);
  const map: AddressMap = {};
  const findings = [...new Set([...own, ...Object.keys(chosen)])].flatMap((old) => {
    const paths = filesWithAddress(files, old);
    const now = chosen[old] ?? (facts.hasAddress(old) ? old : follow(old, own, facts));
    if (now === old) return [];
    // A whole server also has addresses in other forms, such as reverse records and hashed host names.
    if (now !== null && modelOf(snapshot).isWholeServer) map[old] = now;
    if (paths.length === 0) return [];
    const where = paths.slice(0, 5).join(', ');
    if (now === null) {
      const fix = `Set the parameter addresses to ${old}=NEW, or to ${old}=${old} to keep it. The target has ${facts.addresses.join(', ')}.`;
      return [failed('address', `The old host's address ${old} is used in ${where}.`, fix)];
    }
    map[old] = now;
    return [passed('address', `${old} will be replaced with ${now} in ${where}.`)];
  });
  return { map, findings: [...findings, ...warnOfNames(snapshot, chosen)] };
}

/** Returns the new address for each old one, as the check of the target has resolved them. */
export const addressesOf = ({ values }: Pick<RebuildContext, 'values'>): AddressMap =>
  parseAddressMap(readValue(values, 'address_map')) ?? {};
