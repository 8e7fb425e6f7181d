// @needs hosts, postgres
/** Rehearses and rebuilds a namespace without a registry, and then moves its images to one. */
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { NodeSetting } from '../../electron/contract/image-server.ts';
import { requireLiveServer } from '../../electron/engine/snapshots/image-server/live-server.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { enforceNetworkPolicy, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { installNodeSetting, liveScriptOf } from '../support/hosts/kubernetes/image-server.ts';
import { laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { installHelmShop } from '../support/hosts/projects/helm-shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

it('containerd pulls from the laptop until the images are moved', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const prod = await startCluster(lab, { context: 'prod', storageClass: 'fast-ssd', ingressClass: 'public' });
  const shop = await installHelmShop(lab, prod);
  const laptop = laptopFor(lab, 'shop', prod.env);
  onTestFinished(laptop.remove);
  const succeed = async (...args: string[]) => {
    const result = await laptop.run(...args);
    expect(result.status, result.stdout + result.stderr).toBe(0);
    return result;
  };
  await shop.backUp(laptop.nas);
  const dr = await startCluster(lab, { context: 'dr', storageClass: 'disk', ingressClass: 'traefik' });
  const sandbox = ['--sandbox', 'kubernetes://dr'];
  await laptop.add(
    { url: 'kubernetes://prod/shop' },
    '--backup-for',
    `uploads=${laptop.nas}`,
    ...sandbox,
    '--no-rehearse',
  );
  await shop.destroy();

  await enforceNetworkPolicy(dr);
  const prepared = await succeed('images', 'setting', ...sandbox, '--json');
  await installNodeSetting(dr, z.object({ setting: NodeSetting }).parse(prepared.json()).setting.script);
  await succeed('rehearse', 'shop', '--answers', laptop.write('none.yaml', '{}'));
  // Otherwise the recovery would pull no layer.
  await dr.host.run(`ctr -n k8s.io images ls | awk '/^10\\./ { print $3 }' >/tmp/served
    ctr -n k8s.io images ls | grep -Ff /tmp/served | cut -d' ' -f1 | xargs ctr -n k8s.io images rm --sync`);

  const rebuilding = laptop.rebuildOn({ url: 'kubernetes://dr/shop' }, '--serve-images');
  const listEvents = () => dr.kubectl(['get', 'events', '-n', 'shop']);
  await expect.poll(listEvents, { timeout: 300_000, interval: 3_000 }).toContain('ErrImagePull');
  await installNodeSetting(dr, liveScriptOf(laptop.data));
  const run = await rebuilding;
  expect(run.state, troubleOf(run)).toBe('succeeded');
  const listImages = () => dr.kubectl(['get', 'deploy,sts,cronjobs', '-n', 'shop', '--output=jsonpath={..image}']);
  expect(await listImages()).toContain(`${shop.registry.address}/shop/web:1.4.1`);
  expect((await succeed('images', '--json')).json()).toMatchObject({
    server: { state: 'serving', needed_by: ['shop'] },
  });
  await succeed('normal', 'refresh', '--yes');

  const { password } = requireLiveServer(laptop.data);
  const registry = await startRegistry(lab, { tls: true });
  await succeed('normal', 'move-images', '--registry', registry.address, '--yes');
  expect((await succeed('images', '--json')).json()).toEqual({ server: null });
  expect(await dr.kubectl(['get', 'deploy', '-n', 'shop', '--output=json'])).not.toContain('blackstart/strategy');
  await succeed('normal', 'release', '--all', '--yes');
  expect(await listImages()).not.toContain(shop.registry.address);
  await succeed('normal', 'refresh', '--yes');
  expect(filesWith(laptop.data, password)).toEqual([]);
});
