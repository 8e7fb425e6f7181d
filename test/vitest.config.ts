import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { testFiles } from '../scripts/test-files.mjs';
import { bundledPrograms } from './support/bundled-programs.ts';

/** For the workers: in large pages scrypt, which guards every passphrase in these tests, takes half the time. */
process.env['GLIBC_TUNABLES'] = 'glibc.malloc.hugetlb=1';

export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  plugins: bundledPrograms(),
  test: {
    server: { deps: { external: [/\/build\/engine\//] } },
    include: testFiles().unit,
    isolate: false,
    setupFiles: ['test/support/each-file.ts'],
    // These limits end a test that hangs. Beside the window tests, a sound one can take ten times as long as alone.
    expect: { poll: { timeout: 60_000 } },
    testTimeout: 240_000,
    hookTimeout: 240_000,
    maxWorkers: 3, // on two cores: half of a file's time its processes work, not it
    // Room for what the tests allocate: without it the garbage collector takes a quarter of a worker's time.
    execArgv: [
      '--min-semi-space-size=16',
      '--initial-old-space-size=768',
      ...(Number.parseInt(process.versions.node) >= 24 ? ['--external-memory-accounted-in-global-limit'] : []),
    ],
  },
});
