import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { bundledPrograms } from '../support/bundled-programs.ts';

export default defineConfig({
  root: fileURLToPath(new URL('../..', import.meta.url)),
  plugins: bundledPrograms(),
  test: {
    server: { deps: { external: [/\/build\/engine\//] } },
    include: ['test/e2e/**/*.test.ts'],
    globalSetup: ['test/support/screen.ts'],
    isolate: false,
    fsModuleCache: true, // Otherwise every suite and every run transforms the same sources again.
    fsModuleCachePath: '.cache/vitest',
    // These limits only end a test that hangs. A busy machine must not reach them.
    expect: { poll: { timeout: 60_000 } },
    testTimeout: 300_000,
    hookTimeout: 300_000,
    setupFiles: ['test/support/each-file.ts', 'test/support/own-screen.ts'],
    // Run two windows in parallel, because each spends half its time waiting for tools, the engine or animations.
    maxWorkers: 2,
  },
});
