/** What the readers of all proxies return. */

import type { SharedProxy } from '../../../../contract/links.ts';
import { portOfUrl } from '../../../snapshots/links/proxy-ports.ts';
import type { Neighbour } from '../neighbours.ts';
import type { Address } from '../server-map.ts';

/** A label names its container directly. A static name is resolved once, when the proxy starts. */
export type Upstream = (Address & { isStatic?: boolean }) | { container: Neighbour };

export interface Route {
  /** They may be patterns. Without any, the route takes every name. */
  names: string[];
  /** Null if no plain request selects the route. */
  path: string | null;
  /** As the proxy itself listens. */
  listeners: { port: number; isTls: boolean }[];
  /** Empty if the proxy answers by itself. */
  upstreams: Upstream[];
  /** The services that it asks whether a request is allowed. */
  guards: Upstream[];
  /** The site's file, certificate and key. */
  files: string[];
}

export interface Routing {
  routes: Route[];
  /** False if there may be further routes. */
  isComplete: boolean;
  authority?: SharedProxy['authority'];
}

export interface ProxyFile {
  path: string;
  text: string;
}

/** A running proxy. Its paths are those inside its container, if it has one. */
export interface ProxyReader {
  folder: string;
  /** Its options in lower case, without the leading dashes. */
  options: ReadonlyMap<string, string>;
  /** Returns null if the files cannot be read. */
  files(pattern: string): Promise<ProxyFile[] | null>;
  variable(name: string): Promise<string>;
}

/** A statement of nginx or Caddy. */
export interface Directive {
  name: string;
  args: string[];
  block: Directive[];
  file: string;
}

/** Includes can be circular, and can multiply. */
export const CONFIG_LIMITS = { depth: 20, directives: 50_000 } as const;

export const named = (block: readonly Directive[], name: string): Directive[] =>
  block.filter((directive) => directive.name === name);

export const argsOf = (block: readonly Directive[], name: string): string[] =>
  named(block, name).flatMap(({ args }) => args);

/** Returns null for an address that depends on the request. */
export function parseUpstream(text: string): Address | null {
  if (/^(?:\w+:\/\/)?unix[:/+]/u.test(text)) return { host: '', port: null };
  const [, scheme, authority = ''] = /^(?:(\w+):\/\/)?([^/]*)/u.exec(text) ?? [];
  const url = URL.parse(`${scheme === 'https' ? scheme : 'http'}://${authority.replace(/^:/u, 'localhost:')}`);
  if (url === null || !/^[\w[][\w.:\]-]{0,252}$/u.test(url.hostname)) return null;
  return { host: url.hostname.replace(/[[\]]/gu, ''), port: portOfUrl(url) };
}

export async function findFirstFile(reader: ProxyReader, paths: readonly string[]): Promise<ProxyFile | undefined> {
  for (const path of paths) {
    const [file] = (await reader.files(path)) ?? [];
    if (file !== undefined) return file;
  }
  return undefined;
}

/** Builds the blocks of a configuration file from its words and the tokens that end a directive. */
export class DirectiveTree {
  readonly top: Directive[] = [];
  words: string[] = [];
  readonly #open: Directive[][] = [];

  end(token: string, file: string): void {
    const [name = '', ...args] = this.words;
    const directive: Directive = { name, args, block: [], file };
    this.words = [];
    if (name !== '' || token === '{') (this.#open.at(-1) ?? this.top).push(directive);
    if (token === '{') this.#open.push(directive.block);
    if (token === '}') this.#open.pop();
  }
}
