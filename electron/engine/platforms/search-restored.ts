/** Searches the small files in the volumes and folders of a rebuilt host. */
import { scriptFile } from '../base/shell/script-file.ts';
import { readHostFacts } from '../snapshots/sources/host-facts.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import { platformOf } from './registry.ts';
import type { RebuildContext } from '../rebuild/context.ts';

const VERBS = scriptFile(new URL('./search-restored.sh', import.meta.url));

export interface SearchResult {
  output: string;
  isComplete: boolean;
  hostAddresses: string[];
}

/**
 * Returns null if the site is not a host. A failure must not stop a recovery, so it only makes the result incomplete.
 * @param patternFor Receives the host's IP addresses. Nothing is searched if it returns an empty string.
 */
export async function searchRestored(
  context: RebuildContext,
  verb: 'find_addresses' | 'find_keys',
  patternFor: (hostAddresses: string[]) => string,
): Promise<SearchResult | null> {
  const { settings, comparing, signal } = context;
  const platform = platformOf(settings);
  const subject = platform.measuring.subject?.(settings);
  if (subject === undefined || comparing?.access == null) return null;
  const search = async (host: ProductionHost): Promise<SearchResult> => {
    const { ip_addresses: hostAddresses } = await readHostFacts(host);
    const pattern = patternFor(hostAddresses);
    if (pattern === '') return { output: '', isComplete: true, hostAddresses };
    const items = context
      .snapshot()
      .data.filter(({ id, kind, files_of }) => kind !== 'database' && files_of === null && !settings.exclude?.[id]);
    const folders = await platform.listRestoredFolders?.(context, host, items);
    const paths = folders ?? items.flatMap(({ path }) => path ?? []);
    // find would take any other argument for an expression.
    const { status, stdout, stderr } = await host.ask(verb, [pattern, ...paths.filter((one) => one.startsWith('/'))]);
    return { output: stdout.toString(), isComplete: status === 0 && stderr === '', hostAddresses };
  };
  const extended = { ...subject, verbs: `${subject.verbs}\n\n${VERBS}` };
  const failed = { output: '', isComplete: false, hostAddresses: [] };
  return ProductionHost.use(comparing.access, extended, signal, search).catch(() => failed);
}
