// @needs hosts
/** Boots a throwaway host from a server's stored packages. The whole rehearsal is in hosts/bare-server.slow.test.ts. */
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { WholeServer } from '../../../electron/contract/snapshot.ts';
import { splitMembers } from '../../../electron/engine/backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../../electron/engine/backups/layers/byte-source.ts';
import { askProgram } from '../../../electron/engine/base/tool/start-attached.ts';
import { Machine } from '../../../electron/engine/sandbox/machine.ts';
import { readGuest, startHost, startHostFor } from '../../../electron/engine/sandbox/rebuild-host.ts';
import { imagesOfLayers } from '../../../electron/engine/snapshots/store/layer-images.ts';
import type { PlannedFile } from '../../../electron/engine/snapshots/store/source.ts';
import { ALLOW_SANDBOX } from '../../support/hosts/allow-sandbox.ts';
import { FIRST_START_MS, startHostLab } from '../../support/hosts/host-lab.ts';
import type { Host } from '../../support/hosts/host.ts';
import { isLongRun } from '../../support/property-seed.ts';
import { sampleReading, standInSource, storeSnapshot } from '../../support/snapshots.ts';
import { ADD_USER, leftOn, sandboxOn, START_SESSION } from './sandbox-on.ts';

const RUNTIME: WholeServer = {
  kind: 'server',
  release: 'debian 12 amd64',
  version: '252',
  packages: [{ name: 'base', version: '1', is_base: true }],
  units: [],
  jobs: [],
  accounts: [],
  groups: [],
  programs: [],
  firewalls: [],
  cron_files: [],
  network_mounts: [],
};
const PACK = 'tar -c -C / --hard-dereference --exclude=awk ./usr/{bin,sbin,lib,lib64,share/base-passwd}';
const DESCRIBE =
  'systemctl is-active multi-user.target; ls /usr/share; ls -A /mnt; ip route show default; ! test -e /etc/pam.d';
const BARE = { status: 0, stdout: 'active\nbase-passwd\n' };
const INSTALL_SETTING = `mkdir -p /stage/root/usr/share; cd /stage; echo secret >root/usr/share/canary
sh /run/blackstart-sandbox && cat /usr/share/canary`;

async function storeSoftware(production: Host, dataDir: string): Promise<void> {
  const outputFile = join(dataDir, 'base.tar');
  await production.run(PACK, { outputFile });
  const fetchFiles = () => splitMembers(new ByteSource(createReadStream(outputFile)));
  const files: PlannedFile[] = [];
  for await (const { isHeader, path, member } of fetchFiles())
    if (isHeader) files.push({ path: path.slice(1), size: member.size, modified: Number(member.mtimeMs) / 1000 });
  const layers = [{ kind: 'package', name: 'base', id: '1', files }] as const;
  const deployment = { runtime: RUNTIME, workloads: [], images: imagesOfLayers(layers, 'linux/amd64') };
  const reading = { ...(await sampleReading({ deployment })), layers };
  const source = { ...standInSource(reading), fetchFiles };
  await storeSnapshot(dataDir, reading, { source, now: Date.now() + 1_000 });
}

it(
  "boots without the machine's software, and keeps settings off the laptop's disk",
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    // An extra package costs a new root.
    const server = await lab.startHost({ systemd: 'bare', packages: isLongRun ? ['uidmap'] : [] });
    await server.run(`${ADD_USER}; ${ALLOW_SANDBOX}; ${START_SESSION}`);
    const { start, dataDir, machine } = await sandboxOn(lab, server, isLongRun ? 'kim' : 'root', 'server');
    await storeSoftware(server, dataDir);

    const remote = await start();
    expect(await machine.shell(remote, DESCRIBE)).toMatchObject(BARE);
    await remote.stop();
    expect(await leftOn(server)).toBe('');

    const laptop = new Machine(undefined, machine.laptop);
    const local = await startHostFor({ kind: 'host', system: 'shop', runs: 'server' }, machine.laptop, true);
    onTestFinished(local.stop);
    expect(await laptop.shell(local, DESCRIBE)).toMatchObject(BARE);
    expect(await laptop.shell(local, INSTALL_SETTING)).toMatchObject({ stdout: 'secret\n' });
    const find = ['find', local.path, '-regex', '.*/canary\\|.*/base-passwd', '-printf', '%f'];
    expect(await askProgram(find, machine.laptop.env)).toMatchObject({ stdout: 'base-passwd' });

    // The server has no container engine.
    await storeSnapshot(dataDir, await sampleReading(), { system: 'board' });
    const guests = [readGuest({ kind: 'host', system: 'board', runs: 'containers' }, dataDir)];
    const { lacking } = await startHost(machine, { guests, isTrial: true });
    expect([...lacking.values()]).toEqual([expect.stringContaining('blackstart rehearse shop board')]);
  },
);
