// `npm run pictures [TEST…]` runs the window tests that take the manual's screenshots, and saves them in docs/pictures.
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { PICTURES } from './manual-pictures.mjs';
import { ROOT, say, stop } from './places.mjs';
import { runChild } from './run-child.mjs';
import { ensureSystemPackages } from './system-packages.mjs';

const known = Object.keys(PICTURES);
const tests = process.argv.length > 2 ? process.argv.slice(2) : known;
for (const test of tests)
  if (!known.includes(test)) stop(`the manual has no screenshots from ${test}. Available tests: ${known.join(', ')}`);
ensureSystemPackages(['pngquant']);

for (const test of tests) {
  const { isLong, shots, folder: name = test } = PICTURES[test];
  const folder = join(ROOT, 'screenshots', name);
  rmSync(folder, { recursive: true, force: true });
  const status = await runChild(process.execPath, [join(ROOT, 'scripts', 'test.mjs'), `e2e/${test}.test`], {
    cwd: ROOT,
    env: { ...process.env, BLACKSTART_PICTURES: '1', ...(isLong ? { BLACKSTART_LONG_TESTS: '1' } : {}) },
  });
  if (status !== 0) stop(`test ${test} failed, so its screenshots were not updated`);
  for (const [picture, shot] of Object.entries(shots)) {
    const output = join(ROOT, 'docs', 'pictures', `${picture}.png`);
    execFileSync('pngquant', ['--force', '--strip', '--nofs', '--output', output, join(folder, `${shot}-1280.png`)]);
    say(`wrote docs/pictures/${picture}.png`);
  }
}
