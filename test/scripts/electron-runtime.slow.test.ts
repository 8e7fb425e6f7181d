// @needs window
/**
 * Tests `npm test` when Electron is unavailable: GitHub is unreachable, and the fallback package does not match the
 * pinned file.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasPinnedNode } from '../../scripts/node.mjs';
import { MODULES, ROOT } from '../../scripts/places.mjs';

const project = mkdtempSync(join(tmpdir(), 'blackstart-no-electron-'));

function runTests(words: string[], ci?: string): { status: number | null; lines: string[] } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(project, 'scripts', 'test.mjs'), ...words], {
    encoding: 'utf8',
    env: { ...process.env, CI: ci, BLACKSTART_PACKAGES: join(project, 'packages') },
  });
  expect(stderr).toContain('pinned SHA-256');
  return { status, lines: stdout.trim().split('\n') };
}

describe.runIf(hasPinnedNode)('without Electron', () => {
  const leftOut = 'not run: 1 file, because this machine lacks window (1)';

  beforeAll(() => {
    for (const folder of ['.cache', 'node_modules', 'packages', 'test', 'test/e2e']) mkdirSync(join(project, folder));
    writeFileSync(join(project, 'test/e2e/any.test.ts'), '');
    for (const part of ['scripts', 'package.json', 'package-lock.json'])
      cpSync(join(ROOT, part), join(project, part), { recursive: true });
    symlinkSync(join(ROOT, 'electron'), join(project, 'electron'));
    for (const name of readdirSync(MODULES))
      if (name !== 'electron') symlinkSync(join(MODULES, name), join(project, 'node_modules', name));
    writeFileSync(join(project, 'lamp.ts'), 'export const isLit: boolean = true;\n');
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ files: ['lamp.ts'] }));
    writeFileSync(join(project, '.cache', 'electron-unreachable'), '');
    writeFileSync(join(project, 'packages', 'pgadmin4-desktop-9.11-h123220d_1.conda'), 'another file');
  });
  afterAll(() => rmSync(project, { recursive: true, force: true }));

  it('the other tests run, and the summary lists what was skipped', () => {
    expect(runTests(['types', 'e2e'])).toEqual({ status: 0, lines: [leftOut, '1 passed, 0 failed'] });
    expect(existsSync(join(project, '.cache', 'electron-41'))).toBe(false);
  });

  it('the run fails in CI', () => {
    expect(runTests(['types', 'e2e'], 'true')).toEqual({
      status: 1,
      lines: [leftOut, expect.stringMatching(/^failed: /u), '1 passed, 1 failed'],
    });
  });

  it('the run fails if no other tests were requested', () => {
    expect(runTests(['e2e'])).toEqual({
      status: 1,
      lines: [leftOut, expect.stringMatching(/^failed: /u), '0 passed, 1 failed'],
    });
  });
});
