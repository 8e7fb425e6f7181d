/** Tests the rules for systems that share a new host, and the verdict of the pre-flight check. */
import { expect, it, onTestFinished } from 'vitest';
import { type IncidentCheck, judgePreflight } from '../../../../electron/contract/incident-check.ts';
import type { TargetFinding } from '../../../../electron/contract/target-tests.ts';
import type { Snapshot } from '../../../../electron/contract/snapshot.ts';
import { createTurns } from '../../../../electron/engine/base/platform/turns.ts';
import { findConflicts, type Tenant } from '../../../../electron/engine/features/start-incident/find-conflicts.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { sampleReading, storeSnapshot } from '../../../support/snapshots.ts';

useCheapScryptStandIn();

async function createTenants() {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  const sample = await storeSnapshot(cli.data, await sampleReading());
  return (system: string, { port = 0, address = '', project = system, ...more }: Variation = {}): Tenant => {
    const ports = [{ address, port, protocol: 'tcp' as const, inner_port: 80 }];
    const snapshot: Snapshot = {
      ...sample,
      runtime: sample.runtime.kind === 'compose' ? { ...sample.runtime, project } : sample.runtime,
      workloads: sample.workloads.map((workload) => ({ ...workload, ports })),
    };
    return { system, site: system, target: 'new', snapshot, namespace: null, disks: [], addresses: {}, ...more };
  };
}
type Variation = Partial<Tenant> & { port?: number; address?: string; project?: string };

it('finds a port that two systems need on the same address of one host', async () => {
  const tenant = await createTenants();
  const shop = tenant('shop', { port: 443, address: '192.0.2.1', addresses: { '192.0.2.1': '192.0.2.9' } });
  const beside = (wiki: Variation) => findConflicts([shop, tenant('wiki', wiki)]).map(({ text }) => text);
  const conflict = ['Shop and Wiki both need port 443/tcp.'];
  expect(beside({ port: 443 })).toEqual(conflict);
  expect(beside({ port: 443, address: '192.0.2.2', addresses: { '192.0.2.2': '192.0.2.9' } })).toEqual(conflict);
  for (const other of [{ port: 8443 }, { port: 443, address: '127.0.0.1' }, { port: 443, target: 'other' }])
    expect(beside(other)).toEqual([]);
});

it('fails a name that systems from different hosts both use, and warns if they shared it before', async () => {
  const tenant = await createTenants();
  const beside = (site: string) => findConflicts([tenant('shop'), tenant('wiki', { project: 'shop', site })]);
  expect(beside('wiki')).toMatchObject([{ outcome: 'fail', text: 'Shop and Wiki both use the Compose project shop.' }]);
  expect(beside('shop')).toMatchObject([{ about: 'names', outcome: 'warn' }]);
});

it('adds up the space that the systems need on each disk', async () => {
  const tenant = await createTenants();
  const outcomes = (needed: number, ...mounts: string[]) =>
    findConflicts(mounts.map((mount, index) => tenant(`s${index}`, { disks: [{ mount, free: 100e9, needed }] }))).map(
      ({ about, outcome, systems }) => `${about} ${outcome} ${systems.length}`,
    );
  expect(outcomes(40e9, '/', '/', '/')).toEqual(['disk fail 3']);
  expect(outcomes(40e9, '/', '/', '/srv')).toEqual(['disk warn 2']);
  expect(outcomes(20e9, '/', '/', '/')).toEqual([]);
});

it('is only ready when every target has answered and passed', () => {
  const system = (...findings: Omit<TargetFinding, 'words'>[]) => ({
    system: 'shop',
    rebuild: null,
    targets: findings.map((finding) => ({ title: 'server', findings: [{ ...finding, words: '' }] })),
  });
  const good = system({ about: 'login', outcome: 'pass' });
  const judge = (more: Partial<IncidentCheck>) =>
    judgePreflight({ systems: [good], conflicts: [], host_keys: [], old_sites: [], ...more }).state;
  const conflict = { about: 'ports', outcome: 'fail', target: '', text: '', fix: '' } as const;
  expect(judge({})).toBe('ok');
  expect(judgePreflight(null).state).toBe('not-checked');
  expect(judge({ systems: [good, system()] })).toBe('not-checked');
  expect(judge({ systems: [good, system({ about: 'login', outcome: 'unknown' })] })).toBe('unanswered');
  expect(judge({ conflicts: [{ ...conflict, systems: [] }] })).toBe('failed');
  expect(judge({ old_sites: [{ site: 'old', state: 'answers', text: '' }] })).toBe('warning');
});

it('serialises work per key, even after a failure, and dequeues cancelled work', async () => {
  const takeTurn = createTurns();
  const begun = new Array<string>();
  const first = Promise.withResolvers<void>();
  const note = (name: string) => async () => void begun.push(name);
  const failing = takeTurn('host', () => first.promise);
  const cancelled = takeTurn('host', note('cancelled'), AbortSignal.abort());
  const last = takeTurn('host', note('last'));
  await Promise.all([cancelled, takeTurn('other', note('other'))]);
  await new Promise(setImmediate);
  expect(begun).toEqual(['cancelled', 'other']);
  first.reject(new Error('failed'));
  await expect(failing).rejects.toThrow('failed');
  await last;
  expect(begun.at(-1)).toBe('last');
});
