/** What a read-only key may read of a proxy. A shell under the name "caddy" stands in for it. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseNeighbours } from '../../../electron/engine/platforms/links/neighbours.ts';
import { readRouting } from '../../../electron/engine/platforms/links/routes/read-routing.ts';
import { ServerMap } from '../../../electron/engine/platforms/links/server-map.ts';
import { SERVICE_VERBS } from '../../../electron/engine/snapshots/sources/measure/services/instance.ts';
import { ProductionHost } from '../../../electron/engine/snapshots/sources/production-host.ts';
import { encodeRequest, readScript, REFUSED } from '../../../electron/engine/snapshots/sources/script/read-script.ts';
import { sourceFolder } from '../../support/source-folder.ts';

const SUBJECT = { verbs: SERVICE_VERBS, variables: {} };

function startStandInProxy(): { pid: string; file: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'proxy-scope-'));
  const file = join(cwd, 'Caddyfile');
  writeFileSync(file, '{$SITE} {\n reverse_proxy /{$HOOK_TOKEN} web:80\n}\n');
  symlinkSync('/bin/sh', join(cwd, 'caddy'));
  const child = spawn(join(cwd, 'caddy'), { cwd, env: { SITE: 'shop.invalid', HOOK_TOKEN: 'plum' } });
  onTestFinished(() => {
    child.kill();
    rmSync(cwd, { recursive: true });
  });
  return { pid: String(child.pid), file };
}

describe.runIf(process.platform === 'linux')("a proxy's configuration", () => {
  it("does not open the host's file at a path that a container has named", () => {
    const { pid, file } = startStandInProxy();
    const statusOf = (allowed: string, asked: string): number | null => {
      const script = readScript(SUBJECT, { paths: [], images: [], units: [], routing: [`caddy@${allowed}:${file}`] });
      writeFileSync(`${file}.sh`, script);
      return spawnSync('sh', [`${file}.sh`], {
        input: encodeRequest('-', 'proxy_files', [`caddy@${asked}:${file}`, pid]),
      }).status;
    };
    expect([statusOf('host', 'host'), statusOf('container', 'host'), statusOf('container', 'container')]).toEqual([
      0,
      REFUSED,
      REFUSED,
    ]);
  });

  it('is read without its secret variables', async () => {
    const all = parseNeighbours(
      `listen 00000000:01BB PID\nprocess PID 1 caddy`.replaceAll('PID', startStandInProxy().pid),
      [],
    );
    const server = new ServerMap(all, { name: 'app1', ip_addresses: [] }, []);
    const access = { folder: sourceFolder({}), place: 'laptop' } as const;
    const routing = await ProductionHost.use(access, SUBJECT, new AbortController().signal, (host) =>
      readRouting(host, server, all[0] ?? expect.fail()),
    );
    expect(routing.routes[0]?.names).toEqual(['shop.invalid']);
    expect(JSON.stringify(routing)).not.toContain('plum');
  });
});
