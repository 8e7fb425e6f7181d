/** A production host whose paths are resolved and read only once, however many jobs name them. */
import { filesOn, type HostEntry, type HostFiles } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { PathTracer, type Trace } from '../../systemd/read/trace-paths.ts';

export const LARGEST_TEXT = 1024 ** 2;

export const entryOf = ({ target }: Trace): HostEntry | null => ('fault' in target ? null : target);

export class JobHost {
  readonly host: ProductionHost;
  readonly tracer: PathTracer;
  readonly files: HostFiles;

  constructor(host: ProductionHost) {
    const files = filesOn(host);
    const contents = new Map<string, ReturnType<HostFiles['read']>>();
    this.host = host;
    this.tracer = new PathTracer(host);
    this.files = {
      ...files,
      read(path) {
        const content = contents.get(path) ?? files.read(path);
        contents.set(path, content);
        return content;
      },
      // A working folder is outside the scope of a read-only key, which can still trace it.
      folders: async (paths) => {
        const traceOf = await this.tracer.trace(paths);
        return paths.flatMap((path) => entryOf(traceOf(path)) ?? []);
      },
    };
  }

  async trace(path: string): Promise<Trace> {
    const traceOf = await this.tracer.trace([path]);
    return traceOf(path);
  }

  /** Returns null unless the path leads to a readable text file. */
  async text(path: string): Promise<string | null> {
    const entry = entryOf(await this.trace(path));
    if (entry?.kind !== 'file' || entry.size > LARGEST_TEXT) return null;
    const content = await this.files.read(entry.path);
    return 'fault' in content || content.includes(0) ? null : content.toString();
  }
}
