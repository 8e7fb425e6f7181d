import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { MODULES, ROOT } from '../../scripts/places.mjs';
import { endStalled } from '../../scripts/stalled.mjs';

const STALLED = join(ROOT, 'test', 'fixtures', 'stalled');

it.runIf(process.platform === 'linux')(
  'a hung test run is terminated file by file, and reports what blocked it',
  async () => {
    const results = join(mkdtempSync(join(tmpdir(), 'stalled-')), 'results.json');
    const run = spawn(
      process.execPath,
      [
        join(MODULES, 'vitest', 'vitest.mjs'),
        'run',
        '--root',
        STALLED,
        '--config',
        join(STALLED, 'vitest.config.ts'),
        '--reporter=json',
        `--outputFile.json=${results}`,
      ],
      { stdio: 'ignore' },
    );
    const ended = once(run, 'exit');
    const lines: string[] = [];
    const seen = new Set<number>();
    // The hung files backdate their start, so the limit can leave a slow worker the time to start.
    while (run.exitCode === null) {
      endStalled(run.pid ?? 0, { limit: 120, tell: (line) => lines.push(line), seen });
      await Promise.race([ended, sleep(1_000)]);
    }
    expect(lines).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^a test file has been running for more than 120 s \(worker \d+, S\)/u),
        expect.stringMatching(/^ {2}killed \d+ \(S\) sleep 3600$/u),
        '  killed the worker',
      ]),
    );
    expect(run.exitCode).toBe(1);
    expect(JSON.parse(readFileSync(results, 'utf8'))).toMatchObject({ numPassedTests: 1, success: false });
  },
);
