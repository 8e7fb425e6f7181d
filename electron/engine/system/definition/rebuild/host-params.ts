/** Translates between the SSH address of a rebuild's host and the parameters of a live run. */
import { EngineError } from '../../../../contract/errors.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { type HostParams, paramsOfHost, parseHostAddress } from '../../../../contract/host-address.ts';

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

/**
 * Returns null if the host is not an SSH target, or if its address uses the system's own parameters.
 * @param runbook A rebuild runbook with its parameters exposed.
 */
export function hostParamsOf({ system, front }: Runbook): HostParams | null {
  const on = system?.definition.snapshot?.on;
  const [login, port = null] = ['ssh', 'port'].map(
    (field) =>
      Object.entries(system?.opened ?? {}).find(
        ([, opened]) => 'place' in opened && opened.place === on && opened.field === field,
      )?.[0],
  );
  return login === undefined ? null : { login, port, original: String(front.params?.[login]?.default ?? '') };
}

/**
 * @param address For example ssh://root@new.example.com:2222.
 * @throws EngineError `usage`
 */
export function paramsOfAddress(runbook: Runbook, address: string): Record<string, string> {
  if (!/^ssh:/iu.test(address) || parseHostAddress(address) === null)
    throw new EngineError('usage', `${JSON.stringify(address)} is not a valid target address.`, {
      hint: 'Use ssh://USER@HOST or ssh://USER@HOST:PORT.',
    });
  const names = hostParamsOf(runbook);
  const params = names === null ? null : paramsOfHost(names, address);
  if (params !== null) return params;
  const on = runbook.system?.definition.snapshot?.on;
  throw new EngineError('usage', `The address of target ${on} cannot be replaced.`, {
    hint: 'It is not an SSH target, or it uses parameters. Set those with --param.',
  });
}
