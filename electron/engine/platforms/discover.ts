/** Finds what could be added as a system. */
import { resolve } from 'node:path';
import { parseClusterAddress } from '../../contract/cluster-address.ts';
import { EngineError } from '../../contract/errors.ts';
import { parseHostAddress } from '../../contract/host-address.ts';
import type { TargetOf } from '../../contract/system.ts';
import { type Discovery, type Candidate } from '../snapshots/sources/candidate.ts';
import type { SourceFolder, HostAccess } from '../snapshots/sources/host-access.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import { PLATFORMS } from './registry.ts';
import type { SnapshotHost } from '../../contract/snapshot.ts';
import { readHostFacts } from '../snapshots/sources/host-facts.ts';
import { readServerInventory, type ServerInventory } from './server/read-inventory.ts';

export type DiscoverFrom =
  | { host: TargetOf<'ssh'> | 'laptop'; shell?: HostAccess['shell'] }
  | { cluster: TargetOf<'kubernetes'> }
  | { file: string };

export interface SiteDiscovery extends Discovery {
  /** Missing for a cluster or a file. */
  server?: SnapshotHost;
  /** Missing for a file, and null if the login cannot list the whole site. */
  inventory?: ServerInventory | null;
}

/** Parses `ssh://[USER@]HOST[:PORT]`, `kubernetes://CONTEXT[/NAMESPACE]` or the path of a Compose file. */
export function parseFrom(text: string, cwd: string): DiscoverFrom {
  if (!/^[a-z]+:\/\//u.test(text)) return { file: resolve(cwd, text) };
  if (text.startsWith('kubernetes://')) return { cluster: parseCluster(text) };
  const address = parseHostAddress(text);
  if (address === null)
    throw new EngineError('usage', 'The source is not a valid SSH address.', {
      hint: 'Use ssh://USER@HOST, with an optional port and no password, kubernetes://CONTEXT/NAMESPACE, or the path of a Compose file.',
    });
  const { user, host, port } = address;
  return {
    host: { ssh: user === undefined ? host : `${user}@${host}`, ...(port === '' ? {} : { port: Number(port) }) },
  };
}

function parseCluster(text: string): TargetOf<'kubernetes'> {
  const address = parseClusterAddress(text);
  if (address === null)
    throw new EngineError('usage', 'The source is not a valid address of a namespace.', {
      hint: 'Use kubernetes://CONTEXT/NAMESPACE. To list the contexts, run: kubectl config get-contexts',
    });
  const { context, namespace } = address;
  return { kubernetes: context, ...(namespace === '' ? {} : { namespace }) };
}

/** A host is often named after the project or service that it runs. */
function withOwnName(candidate: Candidate, _: number, all: readonly Candidate[]): Candidate {
  const { kind, name } = candidate;
  const isTaken = all.some((other) => other !== candidate && other.name.toLowerCase() === name.toLowerCase());
  return kind === 'server' && isTaken ? { ...candidate, name: `${name}-server` } : candidate;
}

/**
 * Returns at least one candidate.
 * @throws EngineError with the reason `no-engine` or `nothing-deployed`, or an error of `ProductionHost.use`
 */
export async function discover(folder: SourceFolder, from: DiscoverFrom, signal: AbortSignal): Promise<SiteDiscovery> {
  const searches = Object.values(PLATFORMS).map(({ discovery }) => discovery);
  if ('file' in from) {
    const candidates = await Promise.all(searches.flatMap(({ inFile }) => inFile?.(from.file) ?? []));
    return { candidates, problems: [] };
  }
  if ('cluster' in from) {
    const access = { env: folder.options.env, place: from.cluster };
    const { namespace } = from.cluster;
    const found = await Promise.all(
      searches.flatMap(({ inCluster }) => inCluster?.find(access, namespace, signal) ?? []),
    );
    return {
      candidates: found.flatMap(({ candidates }) => candidates),
      problems: [],
      inventory: found[0]?.inventory ?? null,
    };
  }
  const onHost = searches.flatMap((search) => search.onHost ?? []);
  const subject = { verbs: onHost.map(({ verbs }) => verbs).join('\n'), variables: {} };
  return ProductionHost.use({ folder, place: from.host, shell: from.shell }, subject, signal, async (host) => {
    const found = await Promise.all(onHost.map(({ find }) => find(host)));
    const candidates = found.flatMap((discovery) => discovery.candidates).map(withOwnName);
    const problems = found.flatMap((discovery) => discovery.problems);
    if (candidates.length > 0) {
      const server = await readHostFacts(host);
      return { candidates, problems, server, inventory: await readServerInventory(host) };
    }
    throw (
      problems[0] ??
      new EngineError('not-found', `No Compose project or systemd service was found on ${host.address}.`, {
        reason: 'nothing-deployed',
        hint: 'Check the address. For rootless containers, log in as the account that runs them.',
      })
    );
  });
}
