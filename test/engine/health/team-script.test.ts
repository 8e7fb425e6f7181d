import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { livingProcesses } from '../../../electron/engine/base/tool/process-table.ts';
import { runTool } from '../../../electron/engine/base/tool/run-tool.ts';
import { runTeamScript } from '../../../electron/engine/health/run-team-script.ts';
import { packScript } from '../../../electron/engine/health/stored-script.ts';
import { discardOutput } from '../../../electron/engine/recovery/run/steps/run-helper.ts';

it('leaves only what the script has written or changed in its folder, and no process', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'team-script-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = { 'cloud.key': btoa('made-up key'), state: btoa('empty') };
  const text =
    '#!/bin/sh\ntest -s cloud.key && echo created >state || exit\nsleep 60 >/dev/null 2>&1 &\necho $! >log\n';
  const { bytes, sha256 } = packScript({ text, files, variables: {} });
  const { problem } = await runTeamScript({
    reference: { script: 'up.sh', secret: 'up', sha256 },
    stored: bytes,
    folder,
    exchange: {},
    secrets: [],
    cwd: folder,
    env: { PATH: process.env['PATH'] ?? '' },
    marker: crypto.randomUUID(),
    output: discardOutput(),
    runTool,
    signal: new AbortController().signal,
    print: () => undefined,
  });
  expect(problem).toBeNull();
  expect(readdirSync(folder)).toEqual(['log', 'state']);
  expect(livingProcesses().map(({ pid }) => pid)).not.toContain(Number(readFileSync(join(folder, 'log'), 'utf8')));
});
