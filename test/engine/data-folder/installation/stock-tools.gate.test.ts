// @needs age, ssss, restic, bubblewrap
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { kitRoot, kitsFolder } from '../../../../electron/engine/base/files/kit-folder.ts';
import { packStockTools, type PackedTools } from '../../../../electron/engine/data-folder/installation/stock-tools.ts';
import { withToolbox } from '../../../../electron/engine/checks/readiness/readiness.ts';
import { STOCK_TOOLS_PATH } from '../../../../electron/engine/runbooks/kit/kit-layout.ts';

const folder = mkdtempSync(join(tmpdir(), 'stock tools-'));
const kit = join(folder, 'kit');
const { signal } = new AbortController();
let result: PackedTools;

beforeAll(async () => {
  const dataDir = join(folder, 'first');
  mkdirSync(join(dataDir, 'toolbox'), { recursive: true });
  writeFileSync(join(dataDir, 'toolbox', 'wrapped'), '#!/bin/sh\nexec true\n', { mode: 0o755 });
  const env = withToolbox({ PATH: process.env['PATH'] ?? '' }, dataDir);
  const programs = ['ssss-combine', 'age', 'restic', 'dash', 'age', 'wrapped', 'not-installed', '../sh'];
  result = await packStockTools(kit, programs, { env, dataDir, signal });
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a command on a machine that has nothing but the kit's programs: no libraries, no loader and no shell. */
function onBareMachine(command: string[], input = ''): string {
  const loader = readdirSync(join(kit, STOCK_TOOLS_PATH, 'lib', 'dash')).find((name) => name.startsWith('ld'));
  const shell = [`/t/lib/dash/${loader}`, '--library-path', '/t/lib/dash', '/t/lib/dash/dash'];
  const root = ['--ro-bind', join(kit, STOCK_TOOLS_PATH), '/t', '--proc', '/proc', '--dev', '/dev'];
  return execFileSync('bwrap', [...root, ...shell, '-c', '. "$0" 2>&1', ...command], { input, encoding: 'utf8' });
}

it('packs what can be copied, and names the rest', () => {
  expect(result.packed).toEqual(['age', 'dash', 'restic', 'ssss-combine']);
  expect(result.left_out.map(({ program }) => program)).toEqual(['../sh', 'not-installed', 'wrapped']);
  expect(readdirSync(join(kit, STOCK_TOOLS_PATH, 'lib'))).toEqual(result.packed);
});

it('packs programs that run on a machine without their libraries', () => {
  const shares = execFileSync('ssss-split', ['-t2', '-n2', '-Q'], { input: 'lighthouse\n', encoding: 'utf8' });
  expect(onBareMachine(['/t/bin/ssss-combine', '-t2', '-Q'], shares)).toContain('lighthouse');
  expect(onBareMachine(['/t/bin/restic', 'version'])).toBe(execFileSync('restic', ['version'], { encoding: 'utf8' }));
});

it('lets a laptop without the programs use those of its imported kit, and pack them again', async () => {
  const dataDir = join(folder, 'second');
  mkdirSync(kitsFolder(dataDir), { recursive: true });
  symlinkSync(kit, kitRoot(dataDir));
  const env = withToolbox({ PATH: join(folder, 'empty') }, dataDir);
  const next = join(folder, 'next');
  expect(await packStockTools(next, ['age'], { env, dataDir, signal })).toEqual({ packed: ['age'], left_out: [] });
  expect(execFileSync(join(next, STOCK_TOOLS_PATH, 'bin', 'age'), ['--version'])).toEqual(
    execFileSync('age', ['--version']),
  );
});
