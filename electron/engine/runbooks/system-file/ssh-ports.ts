/** Reads the port in `ssh: USER@HOST:PORT`, which the ssh program would take for a part of the host name. */
import type { SystemFile } from '../../../contract/system.ts';

const WITH_PORT = /^([^:/]*@)?(?:\[([^\]]+)\]|([^:/@]+)):(\d+|\{\{\w+\}\})$/u;

/** Returns null if the address has no port. An IPv6 address only has one after brackets. */
export function splitSshPort(address: string): { ssh: string; port: number | string } | null {
  const [, login = '', ipv6, host = ipv6, port] = WITH_PORT.exec(address) ?? [];
  if (host === undefined || port === undefined) return null;
  return { ssh: `${login}${host}`, port: port.startsWith('{') ? port : Number(port) };
}

/** Moves each port to its own field. One that is invalid or contradicts that field stays, and is reported later. */
export function moveSshPorts({ places = {}, rehearsal }: SystemFile): void {
  for (const place of [...Object.values(places), ...Object.values(rehearsal?.places ?? {})]) {
    if (typeof place !== 'object' || !('ssh' in place)) continue;
    const split = splitSshPort(place.ssh);
    if (split === null || split.port === 0 || Number(split.port) > 65_535) continue;
    if (String(place.port ?? split.port) === String(split.port)) Object.assign(place, split);
  }
}
