/** The key with which a host proves over SSH who it is, and which a person has to accept when it is new or has changed. */
import { z } from 'zod';

export const Fingerprint = z
  .string()
  .regex(/^SHA256:[A-Za-z0-9+/]{43}$/u, 'Give the whole fingerprint: SHA256: and 43 characters.');

export const HostKey = z.object({
  /** As in `known_hosts`: `[HOST]:PORT` where the port is not 22. */
  host: z.string().regex(/^[\w.:%@+[\]-]{1,300}$/u),
  type: z.string().regex(/^[\w.@-]{1,100}$/u),
  key: z.base64().max(4000),
  fingerprint: Fingerprint,
  /** The fingerprint that this host was known by; null when the host is new. */
  former: z.string().nullable(),
});
export type HostKey = z.infer<typeof HostKey>;

export function describeHostKey({ host, type, fingerprint, former }: HostKey): string {
  return former === null
    ? `The host key of ${host} is new: ${fingerprint} (${type}).`
    : `The host key of ${host} has changed: it is now ${fingerprint} (${type}), and it was ${former}.`;
}

/** What a person should know and do before accepting it. */
export function hostKeyAdvice({ type, former }: HostKey): string {
  const file = `/etc/ssh/ssh_host_${/ed25519|ecdsa|rsa/u.exec(type)?.[0] ?? 'TYPE'}_key.pub`;
  const warning = former === null ? '' : 'A rebuilt server has a new key, but so has one that only pretends to be it. ';
  return `${warning}Compare the fingerprint with what the host's own console shows for: ssh-keygen -lf ${file}`;
}
