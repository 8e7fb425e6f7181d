// @needs hosts, docker
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askProgram } from '../../../electron/engine/base/tool/start-attached.ts';
import { runTool } from '../../../electron/engine/base/tool/run-tool.ts';
import { startHostFor } from '../../../electron/engine/sandbox/rebuild-host.ts';
import { enterHost } from '../../../electron/engine/sandbox/throwaway-host.ts';
import { sampleFile, sampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { pathWithCompose } from '../../support/hosts/roots.ts';

it("writes data to the laptop's disk, but no file of the snapshot", { timeout: 200_000 }, async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'sandbox-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const secrets = ['/var/www/.env', '/var/lib/shop/conf/key', '/srv/app/key', '/var/tmp/shop/key'];
  const data = ['/var/www/uploads', '/var/lib/shop', '/srv/app', '/srv/media'].map((path) => ({
    id: `folder:${path}`,
    kind: 'folder' as const,
    name: path,
    path,
    workloads: [],
    owner: null,
    size: 1_000,
    files_of: null,
  }));
  const files = secrets.map((path) => sampleFile(path, ''));
  await storeSnapshot(dataDir, await sampleReading({ files, deployment: { data } }));
  const env = { PATH: await pathWithCompose() };
  const host = await startHostFor(
    { kind: 'host', system: 'shop', runs: 'containers' },
    { dataDir, runTool, env },
    true,
  );
  try {
    const write = 'for path; do mkdir -p "$(dirname "$path")"; echo "canary $path" >"$path"; done';
    const paths = [...secrets, '/var/www/uploads/a', '/srv/media/b'];
    expect(await askProgram([...enterHost(host), 'sh', '-ec', write, 'sh', ...paths], env)).toMatchObject({
      status: 0,
    });
    const { stdout } = await askProgram(['grep', '-rh', '^canary /', host.path], env);
    expect(stdout.trim().split('\n').toSorted()).toEqual(['canary /srv/media/b', 'canary /var/www/uploads/a']);
  } finally {
    await host.stop();
  }
});
