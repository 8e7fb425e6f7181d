/** Bundles the engine, the CLI and their child processes into one flat folder, which keeps relative paths simple. */
import { globSync } from 'node:fs';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vite';
import { prepareRunbooks } from '../electron/engine/runbooks/format/prepare-runbooks.ts';
import { packPrepared } from '../electron/engine/runbooks/format/prepared-form.ts';
import { engineChunks } from './engine-chunks.ts';
import { inlineApplications } from './inline-applications.ts';
import { inlineScripts } from './inline-scripts.ts';
import { OUTSIDE_BUNDLES } from './outside-bundles.mjs';
import { verifierPage } from './verifier-page.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
/** The output folder, relative to the root. It is the same in a checkout and in the package. */
const FLAT = resolve(ROOT, 'build/engine');
/** A computed URL cannot be rewritten, so it would point to a nonexistent path after bundling. */
const COMPUTED_PLACE = /new URL\(\s*(?!['"])[^)]*import\.meta\.url\s*\)/;
const PLACE = /new URL\(\s*(['"])(\.{1,2}\/[^'"]+)\1\s*,\s*import\.meta\.url\s*\)/g;

/** Returns the engine's child processes and workers. Each is a separate entry point, resolved by its base name. */
function programs(): Record<string, string> {
  const files = globSync('electron/engine/**/*-{child,worker}.ts', { cwd: ROOT }).map((file) => resolve(ROOT, file));
  const byName = new Map(files.map((file) => [basename(file, '.ts'), file]));
  if (byName.size !== files.length)
    throw new Error('two engine entry points have the same name, so one would overwrite the other');
  return Object.fromEntries(byName);
}

/**
 * Rewrites `new URL('./child.ts', import.meta.url)` to the child's bundle in the flat folder. Any other relative URL is
 * adjusted to point to the same file or folder as before.
 */
function placeKeeper(): Plugin {
  return {
    name: 'blackstart-places',
    transform(code, id) {
      if (!id.startsWith(ROOT) || id.includes('node_modules') || !code.includes('import.meta.url')) return null;
      if (COMPUTED_PLACE.test(code))
        throw new Error(
          `${id} computes a URL relative to import.meta.url; use a string literal so that the bundler can rewrite it`,
        );
      const changed = code.replace(PLACE, (_whole, _quote, place: string) => {
        const target = resolve(dirname(id), place);
        if (!place.endsWith('.ts')) {
          const kept = relative(FLAT, target).split(sep).join('/') + (place.endsWith('/') ? '/' : '');
          return `new URL(${JSON.stringify(kept)}, import.meta.url)`;
        }
        if (programs()[basename(target, '.ts')] !== target)
          throw new Error(`${place} is started by ${id}, so its name must end in -child.ts or -worker.ts`);
        return `new URL(${JSON.stringify(`./${basename(target, '.ts')}.mjs`)}, import.meta.url)`;
      });
      return changed === code ? null : { code: changed, map: null };
    },
  };
}

/** Conditions are evaluated synchronously, so their library is an entry point that `require` loads on first use. */
function deferredCel(): Plugin {
  const carrier = resolve(ROOT, 'electron/engine/runbooks/format/load-cel.ts');
  return {
    name: 'blackstart-cel',
    load: (id) =>
      id === carrier
        ? `import { createRequire } from 'node:module'; let cel; export const loadCel = () => (cel ??= createRequire(import.meta.url)('./cel.mjs'));`
        : null,
  };
}

/**
 * Parses the built-in runbooks at build time, so startup only compares digests. The result is a separate file,
 * which Node loads faster than inline data.
 */
function runbookKeeper(): Plugin {
  const carrier = resolve(ROOT, 'electron/engine/runbooks/format/prepared.ts');
  const fileName = 'prepared-runbooks.txt';
  return {
    name: 'blackstart-runbooks',
    load: (id) =>
      id === carrier
        ? `import { readFileSync } from 'node:fs'; import { join } from 'node:path'; export const preparedRunbooks = () => readFileSync(join(import.meta.dirname, '${fileName}'));`
        : null,
    generateBundle() {
      this.emitFile({
        type: 'asset',
        fileName,
        source: packPrepared(prepareRunbooks(resolve(ROOT, 'runbooks'))),
      });
    },
  };
}

export default defineConfig({
  root: ROOT,
  plugins: [inlineApplications(), inlineScripts(), placeKeeper(), runbookKeeper(), deferredCel(), verifierPage()],
  publicDir: false,
  // Verifier keys for the runbooks shipped with this build. They are not stored in git.
  define: {
    __RELEASE_KEYS__: JSON.stringify(
      (process.env['BLACKSTART_RELEASE_VKEY'] ?? '').split(/\s+/).filter((key) => key !== ''),
    ),
  },
  ssr: { noExternal: true, external: OUTSIDE_BUNDLES },
  build: {
    ssr: true,
    // In the window, the engine runs on Electron's Node. That of the stand-in for tests is version 24.
    target: 'node24',
    minify: false,
    license: { fileName: 'licenses.json' },
    sourcemap: false,
    emptyOutDir: false,
    rollupOptions: {
      input: {
        blackstart: resolve(ROOT, 'electron/cli/main.ts'),
        'command-line': resolve(ROOT, 'electron/cli/command-line.ts'),
        'engine-host': resolve(ROOT, 'electron/engine/window-api/engine-host.ts'),
        cel: resolve(ROOT, 'node_modules/@marcbachmann/cel-js/lib/index.js'),
        ...programs(),
      },
      preserveEntrySignatures: 'allow-extension',
      output: {
        format: 'es',
        entryFileNames: '[name].mjs',
        chunkFileNames: '[name]-[hash].mjs',
        // One non-ASCII character makes V8 store the whole file with two bytes per character, which is slower to load.
        charset: 'ascii',
        comments: { legal: true, annotation: false, jsdoc: false },
        codeSplitting: {
          includeDependenciesRecursively: false,
          groups: [{ name: engineChunks(Object.values(programs())), debugName: 'stages' }],
        },
      },
    },
  },
});
