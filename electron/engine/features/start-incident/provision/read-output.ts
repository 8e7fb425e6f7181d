/** Reads the new addresses and the SSH host keys that a provisioning script has written. */
import { join } from 'node:path';
import { parseClusterAddress } from '../../../../contract/cluster-address.ts';
import { parseHostAddress } from '../../../../contract/host-address.ts';
import { HostKey } from '../../../../contract/host-key.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { fingerprintOf } from '../../../base/tool/ssh/connect-failure.ts';
import { siteKeyOf } from '../select-systems.ts';

const TARGETS = 'blackstart-targets';
const KNOWN_HOSTS = 'blackstart-known-hosts';
/** The order in which `ssh` asks for them. One key of a host is stored. */
const KEY_TYPES = ['ssh-ed25519', 'ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521', 'ssh-rsa'];
const LONGEST_ADDRESS = 300;

/** They start empty, so that nothing of an earlier attempt is read. */
export const OUTPUT_FILES = {
  TARGETS_FILE: { name: TARGETS, content: '' },
  KNOWN_HOSTS_FILE: { name: KNOWN_HOSTS, content: '' },
};

type Sited = { system: string; site: string | null };

export interface ProvisioningOutput {
  /** Why the output cannot be used, or null. With a problem, there are no targets and no keys. */
  problem: string | null;
  /** Keyed by site. */
  targets: Record<string, string>;
  hostKeys: HostKey[];
}

export const unusableOutput = (problem: string): ProvisioningOutput => ({ problem, targets: {}, hostKeys: [] });

const readLines = (path: string): string[] =>
  (tryReadText(path) ?? '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));

/** Returns the name of a server in `known_hosts`, or undefined for a cluster. */
function knownNameOf(address: string): string | undefined {
  const server = parseClusterAddress(address) === null ? parseHostAddress(address) : null;
  if (server === null) return undefined;
  return (server.port || '22') === '22' ? server.host : `[${server.host}]:${server.port}`;
}

/** The script may only vouch for the servers that it has named as targets. */
function readHostKeys(path: string, addresses: readonly string[]): HostKey[] {
  const entries = readLines(path).map((line) => line.split(/\s+/u));
  return [...new Set(addresses.flatMap((address) => knownNameOf(address) ?? []))].flatMap((host) => {
    const own = entries.filter(([names = '']) => names.split(',').includes(host));
    const [, type, key = ''] = KEY_TYPES.flatMap((wanted) => own.filter((entry) => entry[1] === wanted))[0] ?? [];
    return HostKey.safeParse({ host, type, key, fingerprint: fingerprintOf(key), former: null }).data ?? [];
  });
}

/** @param systems All systems, because a shared script also names those that are recovered later. */
export function readProvisioned(folder: string, systems: readonly Sited[]): ProvisioningOutput {
  const targets = new Map<string, string>();
  for (const [index, line] of readLines(join(folder, TARGETS)).entries()) {
    const [, old, address = ''] = /^([^=]+?)\s*=\s*(\S+)$/u.exec(line) ?? [];
    const owner = systems.find(({ system, site }) => old === system || old === site);
    const isAddress =
      address.length <= LONGEST_ADDRESS && (parseClusterAddress(address) ?? parseHostAddress(address)) !== null;
    // The line is not masked, so it is not quoted.
    const entry = `Target ${index + 1} in ${join(folder, TARGETS)}`;
    if (!isAddress) return unusableOutput(`${entry} is not SYSTEM=ssh://USER@HOST or SYSTEM=kubernetes://CONTEXT.`);
    if (owner === undefined) return unusableOutput(`${entry} names none of your systems or their hosts.`);
    const site = siteKeyOf(owner);
    if ((targets.get(site) ?? address) !== address) return unusableOutput(`${entry} gives ${site} a second address.`);
    targets.set(site, address);
  }
  const hostKeys = readHostKeys(join(folder, KNOWN_HOSTS), [...targets.values()]);
  return { problem: null, targets: Object.fromEntries(targets), hostKeys };
}
