/** The SSH address of a host, and the parameters of a live rebuild that hold it. */
import { z } from 'zod';

/** The names of the parameters. `port` is null if the system file does not let a run change the port. */
export const HostParams = z.object({
  login: z.string(),
  port: z.string().nullable(),
  /** USER@HOST in the system file. */
  original: z.string(),
});
export type HostParams = z.infer<typeof HostParams>;

/** A login for which the host accepts none of this laptop's keys. `port` and `via` are empty for the default. */
export const RefusedLogin = z.object({ destination: z.string(), port: z.string(), via: z.string() });
export type RefusedLogin = z.infer<typeof RefusedLogin>;

export const nameLogin = ({ destination, port }: RefusedLogin): string => formatHostAddress(destination, port);

export const describeLoginKey = (login: RefusedLogin, file: string): string =>
  `The key file ${file} now logs in to ${nameLogin(login)}. Keep it, and use it with ssh -i.`;

const ADDRESS = /^(?:ssh:\/\/)?(?:(\w[\w.+@-]*)@)?(?:\[([\da-f:.]+)\]|(\w[\w.-]*))(?::(\d{1,5}))?\/?$/iu;

/** Parses [ssh://][USER@]HOST[:PORT]. The port is empty for the default. Returns null for anything else. */
export function parseHostAddress(text: string): { user: string | undefined; host: string; port: string } | null {
  const [, user, ipv6, host = ipv6, port = ''] = ADDRESS.exec(text.trim()) ?? [];
  const isValidPort = port === '' || (Number(port) >= 1 && Number(port) <= 65_535);
  return host !== undefined && isValidPort ? { user, host, port } : null;
}

/** The user defaults to the original one. Returns null if the address is invalid, or its port cannot be set. */
export function paramsOfHost(names: HostParams, address: string): Record<string, string> | null {
  const parsed = parseHostAddress(address);
  if (parsed === null || (names.port === null && parsed.port !== '')) return null;
  const { user, host, port } = parsed;
  const login = user === undefined ? (/^.*@/u.exec(names.original)?.[0] ?? '') : `${user}@`;
  return { [names.login]: `${login}${host}`, ...(names.port === null ? {} : { [names.port]: port }) };
}

/** Returns text that `paramsOfHost` accepts. */
export function formatHostAddress(destination: string, port: string): string {
  const bracketed = destination.replace(/[^@]*:[^@]*$/u, (ipv6) => `[${ipv6.replace(/[[\]]/gu, '')}]`);
  return port === '' ? bracketed : `${bracketed}:${port}`;
}
