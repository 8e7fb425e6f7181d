/** Translates between the SSH address of a rebuild's host and the parameters of a live run. */
import { EngineError } from '../../../../contract/errors.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { SystemFile } from '../../../../contract/system.ts';

type Values = Readonly<Record<string, string>>;

export interface HostAddress {
  /** USER@HOST, or only the host. */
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
  const destination = fill(place.ssh);
  return { destination, host: destination.replace(/^.*@|[[\]]/gu, ''), port: fill(String(place.port ?? '')) };
}

const ADDRESS = /^ssh:\/\/(?:(\w[\w.+-]*)@)?(?:\[([\da-f:.]+)\]|(\w[\w.-]*))(?::(\d{1,5}))?\/?$/iu;

/**
 * @param runbook A rebuild runbook with its parameters exposed.
 * @param address For example ssh://root@new.example.com:2222.
 * @throws EngineError `usage`
 */
export function paramsOfAddress({ system, front }: Runbook, address: string): Record<string, string> {
  const [, user, ipv6, name = ipv6, port = ''] = ADDRESS.exec(address) ?? [];
  if (name === undefined || Number(port) > 65_535)
    throw new EngineError('usage', `${JSON.stringify(address)} is not a valid target address.`, {
      hint: 'Use ssh://USER@HOST or ssh://USER@HOST:PORT.',
    });
  const on = system?.definition.snapshot?.on;
  const [host, portParam] = ['ssh', 'port'].map(
    (field) =>
      Object.entries(system?.opened ?? {}).find(
        ([, opened]) => 'place' in opened && opened.place === on && opened.field === field,
      )?.[0],
  );
  if (host === undefined || (portParam === undefined && port !== ''))
    throw new EngineError('usage', `The address of target ${on} cannot be replaced.`, {
      hint: 'It is not an SSH target, or it uses parameters. Set those with --param.',
    });
  const login = user === undefined ? (/^.*@/u.exec(String(front.params?.[host]?.default))?.[0] ?? '') : `${user}@`;
  return { [host]: `${login}${name}`, ...(portParam === undefined ? {} : { [portParam]: port }) };
}
