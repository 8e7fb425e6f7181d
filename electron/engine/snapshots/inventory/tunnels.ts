/** Recognises tunnels and VPNs, which take over production's identity as soon as they start. */
import { declaredImageOf, type Workload } from '../../../contract/snapshot.ts';
import { baseNameOf } from '../../applications/detect.ts';

/** These bring requests from their provider to a local port. */
export const FORWARDERS = 'cloudflared|frpc|newt|ngrok';
const NAMES = `${FORWARDERS}|keepalived|nebula|netbird|strongswan(?:-starter)?|tailscaled?|zerotier(?:-one)?`;
/** Without an instance, such a unit only groups the others. */
const TEMPLATES = 'openvpn(?:-client|-server)?|tor|wg-quick';

const FORWARDER = new RegExp(`^(?:${FORWARDERS})$`, 'u');
const IMAGE = new RegExp(`^(?:${NAMES})$`, 'u');
const UNIT = new RegExp(`^(?:${NAMES}|(?:${FORWARDERS})-(?!update).+|(?:${NAMES}|${TEMPLATES})@.+)\\.service$`, 'u');

export const isForwarder = (program: string): boolean => FORWARDER.test(program);
export const isTunnelImage = (image: string): boolean => IMAGE.test(baseNameOf(image));
export const isTunnelUnit = (name: string): boolean => UNIT.test(name);

/** A tunnel that another service needs has another role, and starts with the application. */
export function isPausedTunnel(workload: Workload): boolean {
  if (workload.role !== 'job') return false;
  // A snapshot only has the units that start at boot, but it also has stopped containers.
  return isTunnelUnit(workload.name) || (workload.is_running && isTunnelImage(declaredImageOf(workload)));
}
