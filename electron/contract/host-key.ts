/** SSH host keys. The user must accept a key that is new or has changed. */
import { z } from 'zod';

export const Fingerprint = z
  .string()
  .regex(/^SHA256:[A-Za-z0-9+/]{43}$/u, 'Enter the full fingerprint: SHA256: followed by 43 characters.');

export const HostKey = z.object({
  /** Same format as in `known_hosts`: `[HOST]:PORT` if the port is not 22. */
  host: z.string().regex(/^[\w.:%@+[\]-]{1,300}$/u),
  type: z.string().regex(/^[\w.@-]{1,100}$/u),
  key: z.base64().max(4000),
  fingerprint: Fingerprint,
  /** The previously known fingerprint, or null for a new host. */
  former: z.string().nullable(),
});
export type HostKey = z.infer<typeof HostKey>;

export function describeHostKey({ host, type, fingerprint, former }: HostKey): string {
  return former === null
    ? `The host key for ${host} is new: ${fingerprint} (${type}).`
    : `The host key for ${host} has changed from ${former} to ${fingerprint} (${type}).`;
}

/** For a test before a run, which cannot accept a key itself. */
export const describeUnacceptedKey = (key: HostKey): string =>
  `${describeHostKey(key)} The run asks you to accept it before it connects.`;

/** Returns instructions for verifying a host key before accepting it. */
export function hostKeyAdvice({ type, former }: HostKey): string {
  const file = `/etc/ssh/ssh_host_${/ed25519|ecdsa|rsa/u.exec(type)?.[0] ?? 'TYPE'}_key.pub`;
  const warning = former === null ? '' : 'The server may have been rebuilt, or another host may be impersonating it. ';
  return `${warning}To verify the fingerprint, open the host's console and run: ssh-keygen -lf ${file}`;
}
