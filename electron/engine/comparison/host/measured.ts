/** What is measured of the server itself, and of its ports from this laptop. */
import { z } from 'zod';
import { DnsProgram } from '../../../contract/dns-correction.ts';

const Text = z.string();
const Port = z.int().min(0).max(65_535);

const Setting = z.object({ name: Text, value: Text });
export type Setting = z.infer<typeof Setting>;

const Account = z.object({ name: Text, groups: z.array(Text), has_password: z.boolean() });
export type Account = z.infer<typeof Account>;

const UnitState = z.object({
  name: Text,
  is_enabled: z.boolean(),
  state: Text,
  /** It failed for want of a privilege or a device. */
  is_denied: z.boolean().optional(),
});
export type UnitState = z.infer<typeof UnitState>;

/** A chain or a set, with its lines in order. */
const Chain = z.object({ name: Text, rules: z.array(Text) });
export type Chain = z.infer<typeof Chain>;

/** The address is empty for all addresses, and the unit is empty if none owns the socket. */
const HostPort = z.object({ protocol: z.enum(['tcp', 'udp']), address: Text, port: Port, unit: Text });
export type HostPort = z.infer<typeof HostPort>;

/** A plain listing of the disks; see `disk-listing.ts`. */
export const MeasuredDisk = z.object({
  entries: Text,
  /** When it began, in seconds by the server's clock. */
  at: z.number(),
  /** The folders that were not entered. */
  skipped: z.array(Text),
  /** The number of paths for which there was no room. */
  unlisted: z.int(),
});
export type MeasuredDisk = z.infer<typeof MeasuredDisk>;

/** What a server gets from the other servers of its site. A rebuilt server repeats what worked in production. */
export const MeasuredLinks = z.object({
  /** The addresses of each name, separated by spaces. They are empty if it does not resolve. */
  names: z.array(Setting),
  /** Keyed by HOST:PORT. The value is "open" or "closed". */
  connections: z.array(Setting),
  /** A sample of the accounts that a directory provides, or null if the server uses none. */
  accounts: z.array(Text).nullable(),
  /** Only for a rehearsal: those of production's addresses that the sandbox has. */
  reachable: z.array(Text).optional(),
});
export type MeasuredLinks = z.infer<typeof MeasuredLinks>;

/** A forward zone for which the server is authoritative. */
export const ServedZone = z.object({
  zone: Text,
  program: DnsProgram.optional(),
  names: z.array(z.object({ name: Text, addresses: z.array(Text) })),
});
export type ServedZone = z.infer<typeof ServedZone>;

/** A list is null if it could not be read. */
export const MeasuredServer = z.object({
  accounts: z.array(Account).nullable(),
  packages: z.array(Setting).nullable(),
  units: z.array(UnitState).nullable(),
  mounts: z.array(Setting).nullable(),
  kernel: z.array(Setting).nullable(),
  firewall: z.array(Chain).nullable(),
  ssh: z.array(Setting).nullable(),
  ports: z.array(HostPort).nullable(),
  links: MeasuredLinks.optional(),
  /** Only for production. */
  zones: z.array(ServedZone).optional(),
  /** The one with the default route comes first. */
  interfaces: z.array(Text),
  /** The account that took the measurement. */
  login: Text,
  /** Passwords and keys are locked after an attack. */
  is_locked: z.boolean(),
  /** Only for production. A rebuilt server is listed before its services start. */
  disk: MeasuredDisk.optional(),
  /** Only for a rebuilt server: what each paused job lacks to start, which is empty if it lacks nothing. */
  jobs: z.array(Setting).optional(),
  /** Only for a rehearsal with an SSH server: why a new login was refused, which is empty if it succeeded. */
  login_refusal: Text.optional(),
});
export type MeasuredServer = z.infer<typeof MeasuredServer>;

/** The system's listening TCP ports, by whether they accept a connection from this laptop. */
export const Reachability = z.union([
  z.object({ open: z.array(Port), closed: z.array(Port) }),
  z.object({ unmeasured: Text }),
]);
export type Reachability = z.infer<typeof Reachability>;
