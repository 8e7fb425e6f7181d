import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { removeTree } from '../../../../electron/engine/base/files/remove-tree.ts';

it.skipIf(process.platform === 'win32')('removes a folder in which another process is deleting files', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'remove-tree-'));
  const inner = join(folder, 'inner');
  mkdirSync(inner);
  for (let number = 0; number < 1_500; number += 1) writeFileSync(join(inner, String(number)), '');
  const other = spawn('rm', ['-rf', inner], { stdio: 'ignore' });
  removeTree(folder);
  expect(existsSync(folder)).toBe(false);
  await once(other, 'exit');
});
