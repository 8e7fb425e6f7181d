/** Runs the real program on a standby's folder. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withDigests } from '../../../electron/engine/backups/target-restore/standby/digests.ts';

const COUNT_BAD_DAYS = 'for day in $(seq 32); do digests check "$PWD/next" $day 2> /dev/null || echo bad; done | wc -l';

it.runIf(process.platform === 'linux')('finds a damaged file once in 32 days, also after later refreshes', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'digests-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const sh = (script: string): string =>
    spawnSync('sh', ['-ec', withDigests(script)], { cwd, encoding: 'utf8' }).stdout.trim();
  const refresh =
    'rm -rf next; cp -al current next; rm next/b; echo new > next/b; digests record "$PWD/next" "$PWD/current"';
  sh(String.raw`mkdir current; echo 1 > "current/-a \\
"; echo 2 > current/b; digests record "$PWD/current" "$PWD/none"`);
  expect(sh(`${refresh}; ${COUNT_BAD_DAYS}`)).toBe('0');
  expect(sh(`for file in current/-a*; do echo 7 > "$file"; done; ${refresh}; ${COUNT_BAD_DAYS}`)).toBe('1');
});
