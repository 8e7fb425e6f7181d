/**
 * An address from a cluster is untrusted. Git would also accept an option, a path on this laptop, or a transport helper
 * that runs a command, and it passes the user and the host on to ssh.
 */

const USER = String.raw`\w[\w.-]*@`;
const HOST = String.raw`(?:[a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\])`;
/** Other escapes could put a line break into the request to a credential helper. */
const PATH = String.raw`[\w~/](?:[\w./~+-]|%20)*`;

const WEB = new RegExp(String.raw`^((?:https?|git)://)(?:[^/@\s]*@)?(${HOST}(?::\d{1,5})?/${PATH})$`, 'iu');
const SSH = new RegExp(String.raw`^(?:ssh://(?:${USER})?${HOST}(?::\d{1,5})?/|${USER}${HOST}:)${PATH}$`, 'iu');
const MAX_LENGTH = 1_000;

/** Returns the address without the login in its URL, or null unless it is a plain one on the network. */
export function parseRepository(text: string): string | null {
  if (text.length > MAX_LENGTH) return null;
  const [, scheme, rest] = WEB.exec(text) ?? [];
  if (scheme !== undefined) return `${scheme.toLowerCase()}${rest}`;
  return SSH.test(text) ? text : null;
}

/** Returns null for anything but the name of one branch, tag or commit, such as a range of versions. */
export function parseRef(text: string): string | null {
  const isRange = /^v?\d+(?:\.\d+)?\.x/iu.test(text);
  return !isRange && text.length <= MAX_LENGTH && /^\w[\w./+@-]*$/u.test(text) ? text : null;
}
