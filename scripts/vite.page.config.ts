/** Builds a renderer page. All assets are bundled, and nothing is fetched at run time. */
import { fileURLToPath } from 'node:url';
import react from '@vitejs/plugin-react';
import type { ConfigEnv, UserConfig } from 'vite';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

interface ModuleGraph {
  getModuleInfo(id: string): { isEntry: boolean; importers: readonly string[] } | null;
}

/**
 * Puts everything needed for the first paint in one chunk, because each extra file adds milliseconds to startup. Lazy
 * imports stay separate.
 */
function firstChunk(id: string, graph: ModuleGraph): 'first' | null {
  const seen = new Set([id]);
  for (const one of seen) {
    const info = graph.getModuleInfo(one);
    if (info?.isEntry === true) return 'first';
    for (const importer of info?.importers ?? []) seen.add(importer);
  }
  return null;
}

/** The mode selects the page. Pages are built separately to avoid shared chunks. */
export default function pageConfig({ mode: name }: ConfigEnv): UserConfig {
  return {
    root: `${ROOT}renderer`,
    base: './',
    publicDir: false,
    plugins: [react({ jsxImportSource: '@escaping' })],
    resolve: {
      alias: [
        { find: '@assets', replacement: `${ROOT}assets` },
        { find: /^@escaping\/jsx-(?:dev-)?runtime$/u, replacement: `${ROOT}renderer/src/escaping-jsx.ts` },
      ],
    },
    server: { host: '127.0.0.1', strictPort: false },
    build: {
      target: 'chrome146',
      // Inlining assets as data: URLs would require a looser content security policy.
      assetsInlineLimit: 0,
      // The cascade must follow source order, not the order in which screens are visited.
      cssCodeSplit: false,
      modulePreload: { polyfill: false },
      rolldownOptions: {
        input: { [name]: `${ROOT}renderer/${name}.html` },
        preserveEntrySignatures: false,
        output: { codeSplitting: { groups: [{ name: firstChunk, debugName: 'first' }] } },
      },
      emptyOutDir: false,
      license: { fileName: `licenses-${name}.json` },
      chunkSizeWarningLimit: 4000,
    },
  };
}
