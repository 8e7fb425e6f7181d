/** The main process or a preload, as the mode names it. It is CommonJS, which a sandboxed preload needs. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtinModules } from 'node:module';
import type { ConfigEnv, UserConfig } from 'vite';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * An environment variable that names a program is code injection, so what may read one is decided here, at build time:
 * a shipping bundle does not even contain the names.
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
      lib: { entry: resolve(ROOT, `electron/${entry}.ts`), formats: ['cjs'], fileName: () => `${entry}.cjs` },
      rollupOptions: { external: ['electron', /^node:/, ...builtinModules] },
    },
  };
}
