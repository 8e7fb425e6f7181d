/**
 * A private /24 with no gateway. Its switch is in a separate network namespace. This machine only gets one end of a
 * veth pair, which disappears with that namespace.
 */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { startHolder } from './holder.ts';
import { runProgram } from './shell.ts';

const SWITCH = 'ip link add lan type bridge; ip link set lan up; echo $$; exec cat';
/** Interface names are unique, so creating the interface also reserves the subnet. */
const CONNECT_LAPTOP = `for number in $(seq "$1" 254) $(seq 1 "$1"); do
  ip link add "bs-hosts$number" type veth peer name laptop netns "$0" || continue
  ip address add "10.213.$number.1/24" dev "bs-hosts$number"; ip link set "bs-hosts$number" up
  nsenter --target "$0" --net ip link set laptop master lan up; echo "$number"; exit
done; exit 1`;
const CONNECT_HOST = `ip link add "host$0" type veth peer name eth0 netns "$0"; ip link set "host$0" master lan up
nsenter --target "$0" --net sh -ec 'ip address add "$0/24" dev eth0; ip link set eth0 up' "$1"`;

/** A port of the switch for a virtual machine. */
export interface Tap {
  /** Argv prefix that runs a program where it can open the device. */
  enter: readonly string[];
  device: string;
  address: string;
}

export interface Network {
  /** This machine's address on the network. */
  laptop: string;
  /** Connects the network namespace of a process, and returns its address. Addresses are never reused. */
  connect(pid: string): Promise<string>;
  addTap(): Promise<Tap>;
  setLink(pid: string, state: 'up' | 'down'): Promise<void>;
  /** Limits the speed towards a process. Null removes the limit. */
  throttle(pid: string, megabits: number | null): Promise<void>;
  /** Drops a lost host from the ARP cache. Otherwise the error of a connection depends on the age of that entry. */
  forget(address: string): Promise<void>;
  /** What this machine has exchanged with the hosts. */
  traffic(): Traffic;
  close(): Promise<void>;
}

/** In bytes, with the packets' headers. */
export interface Traffic {
  received: number;
  sent: number;
}

export function trafficOf(pid: string, device: string): Traffic {
  const table = readFileSync(`/proc/${pid}/net/dev`, 'utf8');
  const counters = new RegExp(`^ *${device}: *(.+)$`, 'mu').exec(table)?.[1]?.split(/ +/u);
  if (counters === undefined) throw new Error(`There is no device ${device}.`);
  return { received: Number(counters[0]), sent: Number(counters[8]) };
}

export async function startNetwork(): Promise<Network> {
  const holder = await startHolder(['unshare', '--net', 'sh', '-ec', SWITCH]);
  const enter = ['nsenter', '--target', holder.line, '--net'];
  const onSwitch = (...argv: string[]) => runProgram([...enter, ...argv]);
  const number = await runProgram(['sh', '-ec', CONNECT_LAPTOP, holder.line, String(randomInt(1, 255))]);
  const subnet = `10.213.${number.trim()}`;
  let last = 10;
  return {
    laptop: `${subnet}.1`,
    async connect(pid) {
      const address = `${subnet}.${(last += 1)}`;
      await onSwitch('sh', '-ec', CONNECT_HOST, pid, address);
      return address;
    },
    async addTap() {
      const address = `${subnet}.${(last += 1)}`;
      const device = `tap${last}`;
      await onSwitch('sh', '-ec', 'ip tuntap add "$0" mode tap; ip link set "$0" master lan up', device);
      return { enter, device, address };
    },
    setLink: async (pid, state) => void (await onSwitch('ip', 'link', 'set', `host${pid}`, state)),
    async throttle(pid, megabits) {
      const queue = megabits === null ? ['pfifo'] : ['tbf', 'rate', `${megabits}mbit`, 'burst', '512k', 'limit', '8m'];
      await onSwitch('tc', 'qdisc', 'replace', 'dev', `host${pid}`, 'root', ...queue);
    },
    traffic: () => trafficOf('self', `bs-hosts${number.trim()}`),
    forget: async (address) => void (await runProgram(['ip', 'neighbour', 'flush', 'to', address])),
    close: () => holder.release(),
  };
}
