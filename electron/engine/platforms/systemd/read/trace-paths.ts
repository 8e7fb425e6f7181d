/** Resolves paths on the host, and finds the packages that own them. */
import { type HostEntry, parseEntries, type Unreadable } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { findPackages } from './packages.ts';

export interface Trace {
  /** The symbolic links on the way. */
  links: HostEntry[];
  /** What the path finally is. */
  target: HostEntry | Unreadable;
  package: string | null;
}

export class PathTracer {
  readonly #host: ProductionHost;
  readonly #known = new Map<string, Trace>();

  constructor(host: ProductionHost) {
    this.#host = host;
  }

  /** Looks up all new paths in two round trips, and returns a function that gives the result for each. */
  async trace(paths: readonly string[]): Promise<(path: string) => Trace> {
    const found = await Promise.all(
      [...new Set(paths)]
        .filter((path) => !this.#known.has(path))
        .map(async (path) => {
          const { stdout, stderr } = await this.#host.ask('trace', [path]);
          const entries = parseEntries(stdout);
          const fault: Unreadable = { fault: stderr.includes('Permission denied') ? 'denied' : 'missing', detail: '' };
          const target = entries.find(({ kind }) => kind !== 'link') ?? fault;
          return { path, links: entries.filter(({ kind }) => kind === 'link'), target };
        }),
    );
    const packages = await findPackages(
      this.#host,
      found.flatMap(({ target }) => ('path' in target ? [target.path] : [])),
    );
    for (const { path, links, target } of found)
      this.#known.set(path, { links, target, package: ('path' in target ? packages.get(target.path) : null) ?? null });
    return (path) => this.#known.get(path) ?? { links: [], target: { fault: 'missing', detail: '' }, package: null };
  }
}
