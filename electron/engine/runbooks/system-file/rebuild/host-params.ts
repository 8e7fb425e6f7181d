/** Translates between the address of a rebuild's host or cluster and the parameters of a live run. */
import { type ClusterParams, paramsOfCluster, parseClusterAddress } from '../../../../contract/cluster-address.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { type HostParams, paramsOfHost, parseHostAddress } from '../../../../contract/host-address.ts';
import { modelOf } from '../platforms/models.ts';

type Values = Readonly<Record<string, string>>;

export interface HostAddress {
  /** USER@HOST, or only the host. Empty if the address is a parameter without a value. */
  destination: string;
  host: string;
  /** Empty for the default. */
  port: string;
}

/** Returns null if the system's host is not an SSH target. */
export function hostAddressOf(
  { snapshot, places }: Pick<SystemFile, 'snapshot' | 'places'>,
  values: Values,
): HostAddress | null {
  const place = places?.[snapshot?.on ?? ''];
  if (typeof place !== 'object' || !('ssh' in place)) return null;
  const fill = (text: string): string =>
    text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) => values[name] ?? whole);
  const destination = fill(place.ssh).replace(/^\{\{\w+\}\}$/u, '');
  return { destination, host: destination.replace(/^.*@|[[\]]/gu, ''), port: fill(String(place.port ?? '')) };
}

/** Returns the address in the system file, and the one that a run with these values connects to. */
export function hostsOf(
  system: SystemFile,
  defaults: Values,
  values: Values,
): { old: HostAddress; now: HostAddress } | null {
  const old = hostAddressOf(system, defaults);
  const now = hostAddressOf(system, values);
  return old === null || now === null ? null : { old, now };
}

/**
 * `host` is null and `cluster` is missing if the target is of the other kind, or uses the system's own parameters.
 * @param runbook A rebuild runbook with its parameters exposed.
 */
export function siteParamsOf({ system, front }: Runbook): { host: HostParams | null; cluster?: ClusterParams } {
  const on = system?.definition.snapshot?.on;
  const [login, port = null, context, namespace, kubeconfig] = [
    'ssh',
    'port',
    'kubernetes',
    'namespace',
    'kubeconfig',
  ].map(
    (field) =>
      Object.entries(system?.opened ?? {}).find(
        ([, opened]) => 'place' in opened && opened.place === on && opened.field === field,
      )?.[0],
  );
  if (login !== undefined) return { host: { login, port, original: String(front.params?.[login]?.default ?? '') } };
  if (context === undefined || namespace === undefined || kubeconfig === undefined) return { host: null };
  return { host: null, cluster: { context, namespace, kubeconfig } };
}

const ADDRESS_FORMS = {
  server: {
    accepts: (address: string) => /^ssh:/iu.test(address) && parseHostAddress(address) !== null,
    hint: 'Use ssh://USER@HOST or ssh://USER@HOST:PORT.',
    target: 'an SSH target',
  },
  cluster: {
    accepts: (address: string) => parseClusterAddress(address) !== null,
    hint: 'This system runs in a cluster. Use kubernetes://CONTEXT/NAMESPACE.',
    target: 'a cluster with a namespace',
  },
};

/**
 * @param address For example ssh://root@new.example.com:2222 or kubernetes://dr/shop.
 * @throws EngineError `usage`
 */
export function paramsOfAddress(runbook: Runbook, address: string): Record<string, string> {
  const settings = runbook.system?.definition.snapshot;
  const form = ADDRESS_FORMS[modelOf(settings)?.site ?? 'server'];
  if (!form.accepts(address))
    throw new EngineError('usage', `${JSON.stringify(address)} is not a valid target address.`, { hint: form.hint });
  const { host, cluster } = siteParamsOf(runbook);
  const params = cluster === undefined ? host && paramsOfHost(host, address) : paramsOfCluster(cluster, address);
  if (params !== null) return params;
  throw new EngineError('usage', `The address of target ${settings?.on} cannot be replaced.`, {
    hint: `It is not ${form.target}, or it uses parameters. Set those with --param.`,
  });
}
