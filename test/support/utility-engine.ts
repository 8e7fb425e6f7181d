/**
 * The real engine for the utility process of the older Electron: bundled as one program that its Node 18 can start, with what that Node
 * lacks filled in. Its children run in the Node that the shell hands over, from the same files as always.
 */
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'vite';
import { ensureBuilt } from '../../scripts/build.mjs';
import { withLock } from '../../scripts/lock.mjs';
import { BUILD, MODULES, ROOT } from '../../scripts/places.mjs';
import engine from '../../scripts/vite.engine.config.ts';

/** As deep as the engine's own folder, so that runbooks and launcher lie where they should. */
const OUT = join(BUILD, 'utility-engine');
const PARTS = join(ROOT, 'test', 'fixtures', 'older-node');
const BINDING = join(MODULES, 'better-sqlite3', 'prebuilds', 'linux-x64.node');

/** @returns the file to start */
export async function buildUtilityEngine(): Promise<string> {
  await ensureBuilt(['engine']);
  const entry = join(OUT, 'entry.cjs');
  const stamp = readFileSync(join(BUILD, 'engine', '.stamp'), 'utf8');
  const isFresh = (): boolean => existsSync(join(OUT, '.stamp')) && readFileSync(join(OUT, '.stamp'), 'utf8') === stamp;
  await withLock('utility-engine', async () => {
    if (isFresh()) return;
    rmSync(OUT, { recursive: true, force: true });
    mkdirSync(OUT, { recursive: true });
    await bundleHost();
    for (const name of readdirSync(join(BUILD, 'engine')))
      if (name.endsWith('.mjs')) symlinkSync(join('..', 'engine', name), join(OUT, name));
    for (const name of ['entry.cjs', 'sqlite.cjs']) copyFileSync(join(PARTS, name), join(OUT, name));
    execFileSync('g++', [
      '-x',
      'c',
      '-shared',
      '-fPIC',
      '-o',
      join(OUT, 'references.node'),
      join(PARTS, 'references.c'),
    ]);
    writeFileSync(join(OUT, 'sqlite.node'), renamed(readFileSync(BINDING)));
    writeFileSync(join(OUT, '.stamp'), stamp);
  });
  return entry;
}

const sqliteBeside: Plugin = {
  name: 'sqlite-beside',
  enforce: 'pre',
  resolveId: (id) => (id === 'better-sqlite3' ? { id: './sqlite.cjs', external: true } : null),
};

async function bundleHost(): Promise<void> {
  await build({
    ...engine,
    configFile: false,
    logLevel: 'warn',
    plugins: [sqliteBeside, ...(engine.plugins ?? [])],
    build: {
      ...engine.build,
      target: 'node18',
      outDir: OUT,
      rollupOptions: {
        input: { 'engine-host': join(ROOT, 'electron', 'engine', 'page', 'engine-host.ts') },
        output: { format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: '[name]-[hash].cjs' },
      },
    },
  });
}

/** The three functions that references.c stands in for; the names are as long as before. */
function renamed(binding: Buffer): Buffer {
  for (const name of ['napi_create_reference', 'napi_get_reference_value', 'napi_delete_reference']) {
    const at = binding.indexOf(`\0${name}\0`, 0, 'latin1');
    if (at < 0) throw new Error(`${BINDING} does not name ${name} any more; see what it needs instead`);
    binding.write('boxd', at + 1, 'latin1');
  }
  return binding;
}
