/** Adds a database server from conda-forge to a kit. A test file that uses this declares `@needs conda`. */
import { homedir } from 'node:os';
import { commandFolder, type CommandFolder } from './command-folder.ts';
import { withCacheEntry } from './conda-programs.ts';

const NETWORK = Object.entries(process.env).flatMap(([name, value = '']) =>
  /^(?:CONDA|MAMBA|SSL_)|_proxy$|CA_BUNDLE$/iu.test(name) ? [[name, value] as const] : [],
);

/**
 * @param server in `kit add` syntax, such as `postgres@18`
 * @returns a command folder whose data folder contains that server
 */
export function folderWithServer(server: string): Promise<CommandFolder> {
  return withCacheEntry(server, async (packages, isFilled) => {
    const place = commandFolder({ ...Object.fromEntries(NETWORK), HOME: homedir() });
    const add = (option: string) => place.run('kit', 'add', server, option, packages);
    // The cached packages may no longer match if the pinned versions have changed.
    const cached = isFilled ? await add('--from') : null;
    const added = cached?.status === 0 ? cached : await add('--save');
    if (added.status === 0) return place;
    place.remove();
    throw new Error(`kit add ${server} failed: ${added.stderr}`);
  });
}
