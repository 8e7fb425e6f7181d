/** Tests that the environment variables the shell honours are fixed at build time. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ensureBuilt } from '../../scripts/build.mjs';

async function variablesKnown(isShipping: boolean): Promise<string[]> {
  const out = mkdtempSync(join(tmpdir(), 'blackstart-shell-bundle-'));
  onTestFinished(() => rmSync(out, { recursive: true, force: true }));
  await ensureBuilt(['shell'], { out, isShipping });
  const text = readFileSync(join(out, 'shell', 'main.cjs'), 'utf8');
  return ['BLACKSTART_CHILD_NODE', 'BLACKSTART_DEV_SERVER'].filter((name) => text.includes(name));
}

it('the packaged shell reads no variable that names a program or a server', async () => {
  expect(await variablesKnown(false)).toHaveLength(2);
  expect(await variablesKnown(true)).toEqual([]);
});
