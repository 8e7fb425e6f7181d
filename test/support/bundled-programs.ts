/**
 * The engine starts programs of its own for key checks, SQLite and tools, hundreds of them in these tests. From the bundle, as they ship,
 * each costs a third of what its sources cost. So does the command line, where tests call it in their own process. A bundle that is older
 * than its sources is left alone.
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
        importer?.endsWith('/test/support/call-command.ts') && source.endsWith('/electron/cli/program.ts')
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
