/**
 * The engine spawns helper programs for key checks, SQLite and tools, hundreds of times in these tests. Running them
 * from the bundle, as in production, takes a third of the time of running them from source. The same applies to the CLI
 * when tests call it in-process. The bundle is not used if it is older than its sources.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'vite';
import { isBuilt } from '../../scripts/build.mjs';
import { BUILD } from '../../scripts/places.mjs';

const PROGRAM = /new URL\('(?:\.{1,2}\/)+(?:[\w-]+\/)*([\w-]+-(?:child|worker))\.ts', import\.meta\.url\)/gu;

export function bundledPrograms(): Plugin[] {
  if (!isBuilt('engine')) return [];
  const place = (name: string): string => pathToFileURL(join(BUILD, 'engine', `${name}.mjs`)).href;
  return [
    {
      name: 'bundled-programs',
      enforce: 'pre',
      resolveId: (source, importer) =>
        importer?.endsWith('/test/support/call-command.ts') && source.endsWith('/electron/cli/command-line.ts')
          ? join(BUILD, 'engine', 'command-line.mjs')
          : null,
      transform(code, id) {
        if (!id.includes('/electron/engine/')) return null;
        const changed = code.replace(PROGRAM, (_whole, name: string) => `new URL(${JSON.stringify(place(name))})`);
        return changed === code ? null : { code: changed, map: null };
      },
    },
  ];
}
