/**
 * Builds the main process or a preload script, selected by the mode. The output is CommonJS, which a sandboxed preload
 * requires.
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtinModules } from 'node:module';
import type { ConfigEnv, UserConfig } from 'vite';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * An environment variable that selects a program allows code injection, so support for such variables is decided at
 * build time. A release bundle does not even contain their names.
 */
export default function shellConfig({ mode: entry }: ConfigEnv): UserConfig {
  return {
    root: ROOT,
    publicDir: false,
    define: { __UNPACKAGED__: JSON.stringify(process.env['BLACKSTART_SHIPPING'] !== 'true') },
    build: {
      target: 'node24',
      minify: false,
      sourcemap: false,
      emptyOutDir: false,
      license: { fileName: `licenses-${entry}.json` },
      lib: { entry: resolve(ROOT, `electron/shell/${entry}.ts`), formats: ['cjs'], fileName: () => `${entry}.cjs` },
      rollupOptions: { external: ['electron', /^node:/, ...builtinModules] },
    },
  };
}
