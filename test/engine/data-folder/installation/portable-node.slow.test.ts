/** test/install starts a whole kit on a laptop without libatomic. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { makeNodePortable } from '../../../../electron/engine/data-folder/installation/pack-program.ts';
import { findNode, hasPinnedNode } from '../../../../scripts/node.mjs';

const source = { env: { PATH: '/usr/bin:/bin' }, dataDir: tmpdir(), signal: new AbortController().signal };

async function copyOf(node: string): Promise<string> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'portable node-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(await makeNodePortable(node, source)))
    writeFileSync(join(folder, name), content, { mode: 0o755 });
  return join(folder, 'node');
}

describe.runIf(hasPinnedNode)("a kit's Node", () => {
  it('loads the libatomic next to it without any variable, also when it is packed again', async () => {
    const first = await copyOf(findNode());
    for (const node of [first, await copyOf(first)]) {
      const maps = execFileSync(node, ['-p', 'fs.readFileSync("/proc/self/maps", "utf8")'], { env: {} });
      expect(maps.toString()).toContain(join(node, '..', 'libatomic.so.1'));
    }
  });

  it('is not changed if it does not need libatomic', async () => {
    expect(await makeNodePortable('/bin/sh', source)).toEqual({});
  });
});
