import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { testFiles } from '../scripts/test-files.mjs';
import { bundledPrograms } from './support/bundled-programs.ts';

/**
 * Enables huge pages in the workers. This halves the run time of scrypt, which these tests use for every passphrase.
 */
process.env['GLIBC_TUNABLES'] = 'glibc.malloc.hugetlb=1';

export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  plugins: bundledPrograms(),
  test: {
    server: { deps: { external: [/\/build\/engine\//] } },
    include: testFiles().flatMap(({ suite, path }) => (suite === 'unit' || suite === 'hosts' ? [path] : [])),
    globalSetup: ['test/support/shared-servers.ts'],
    isolate: false,
    fsModuleCache: true, // Otherwise every suite and every run transforms the same sources again.
    fsModuleCachePath: '.cache/vitest',
    setupFiles: ['test/support/each-file.ts'],
    // These timeouts only catch hangs. A healthy test can take ten times longer when it runs alongside the e2e tests.
    expect: { poll: { timeout: 60_000 } },
    testTimeout: 480_000,
    hookTimeout: 480_000,
    maxWorkers: 4, // Suits two cores: a test file waits for child processes half of the time.
    // Use a larger heap, or garbage collection takes a quarter of a worker's time.
    execArgv: [
      '--min-semi-space-size=16',
      '--no-flush-bytecode', // Otherwise later files compile the same functions again.
      '--initial-old-space-size=768',
      '--external-memory-accounted-in-global-limit',
    ],
  },
});
