// @needs hosts, postgres
/** Rehearses a namespace on sandbox clusters. */
import { expect, it, onTestFinished } from 'vitest';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { enforceNetworkPolicy, startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { installHelmShop } from '../support/hosts/projects/helm-shop.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it('is only rehearsed on a cluster that is not production and isolates it', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const [prod, staging, registry] = await Promise.all([
    startCluster(lab, { context: 'prod', storageClass: 'fast-ssd', ingressClass: 'public' }),
    startCluster(lab, { context: 'staging', storageClass: 'disk' }),
    startRegistry(lab, { tls: true }),
  ]);
  const shop = await installHelmShop(lab, prod);
  const laptop = laptopFor(lab, 'shop', prod.env);
  onTestFinished(laptop.remove);
  await shop.backUp(laptop.nas);
  await prod.kubectl(['config', 'set-context', 'alias', '--cluster=prod', '--user=prod']);
  await staging.kubectl(['config', 'set-context', 'open', '--cluster=staging', '--user=staging']);
  await laptop.add({ url: 'kubernetes://prod/shop' }, '--backup-for', `uploads=${laptop.nas}`, '--no-rehearse');
  const rehearseOn = async (context: string): Promise<string> => {
    const sandbox = ['--sandbox', `kubernetes://${context}`, '--sandbox-registry', registry.address];
    const added = await laptop.run('system', 'add', 'shop', ...sandbox, '--yes', '--sign', '--no-rehearse');
    expect(added.status, added.stdout + added.stderr).toBe(0);
    const { stdout, stderr } = await laptop.run('rehearse', 'shop', '--answers', laptop.write('none.yaml', '{}'));
    return stdout + stderr;
  };

  for (const [context, why] of [
    ['alias', "production's cluster id"],
    ['open', 'does not enforce NetworkPolicy'],
  ] as const) {
    expect(await rehearseOn(context)).toContain(why);
    expect(await laptop.status()).toMatchObject({ verdict: 'not-rehearsed' });
  }
  await enforceNetworkPolicy(staging);
  const output = await rehearseOn('staging');
  expect((await laptop.run('rehearse', 'shop', '--keep')).stderr).toContain('Shop runs in a cluster');
  expect(await laptop.status(), output).toMatchObject({ verdict: 'ready' });
  for (const cluster of [prod, staging])
    expect(await cluster.kubectl(['get', 'namespaces', '--output=name'])).not.toContain('rehearsal');
  expect(lab.mail.messages.filter((message) => !message.includes('from prod-node'))).toEqual([]);
});
