/**
 * Drill 2: the cluster and all its workloads are lost. Objects are restored from the bucket and the installation is
 * applied on top. Eight databases are restored from their dumps, the warehouse is restored from its replica, and a real
 * name server is pointed at the new load balancer.
 * Velero and k3d are stand-ins, the release scripts are lab versions, and the lab's only cluster is emptied instead of
 * recreated.
 */
import { join } from 'node:path';
import { BALANCER, CONSUMERS } from '../akko/release.ts';
import { akkoEnv, endWhole, loseCluster, ROWS, startWhole } from '../akko/whole.ts';
import { akkoSandbox, DOMAIN, FRONT, HARBOR } from '../akko/sandbox.ts';
import { findWarehouseFaults } from '../akko/warehouse.ts';
import { NAMESPACE, POD, type Akko } from '../akko/akko.ts';
import { ticked, typed, writeAnswers, type Answers } from '../answers.ts';
import { kubectl } from '../kubernetes/cluster.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { serve } from '../units/health.ts';
import { resolve } from '../units/knot.ts';

export const rehearsal: Rehearsal = {
  runbook: 'akko-full-cluster',
  units: ['cluster-dns', 's3', 'knot', 'health', 'velero', 'minio', 'stand-ins'],
  programs: {
    kubectl: 'real',
    jq: 'real',
    dd: 'real',
    rm: 'real',
    sed: 'real',
    find: 'real',
    curl: 'real',
    true: 'real',
    helm: 'real',
    knsupdate: 'real',
    kdig: 'real',
    velero: 'stand-in',
    mc: 'real',
    k3d: 'stand-in',
    bash: 'stand-in', // bash is real, but the scripts are lab versions.
  },
  people: [
    { name: 'Dora', roles: ['dba'], credentialEnv: 'DORA' },
    { name: 'Ines', roles: ['incident-lead'], credentialEnv: 'INES' },
  ],
  async prepare(place) {
    const { akko, lastGood } = await startWhole(place);
    const outageAt = loseCluster(place);
    serveFront(akko);
    return {
      outageAt,
      system: akkoSandbox(place),
      env: akkoEnv(place),
      params: { last_good: lastGood },
      answers: writeAnswers(place, rebuildAnswers('')),
    };
  },
  check: async (place) =>
    resolve(place, DOMAIN) === BALANCER
      ? [...left(place), ...(await findWarehouseFaults())]
      : ['the name does not lead to the new balancer'],
  async finish(place) {
    for (const port of [HARBOR, FRONT]) serve(place, port, []);
    await endWhole(place);
  },
};

/** @param below path of the calling step, including the trailing slash */
export function rebuildAnswers(below: string): Answers {
  const dora = [{ by: 'Dora', credential_env: 'DORA' }];
  const ines = [{ by: 'Ines', credential_env: 'INES' }];
  return {
    decisions: { [`${below}choose-target`]: 'k3d' },
    confirmations: {
      [`${below}tell-executives`]: { note: 'Told by phone.' },
      [`${below}tell-users`]: { note: 'Told by phone.' },
      [`${below}tell-rebuilt`]: { note: 'Told by phone.' },
      [`${below}note-number`]: { note: 'In the drill log.', checklist: ticked(3) },
    },
    approvals: {
      [`${below}agree-to-rebuild`]: ines,
      [`${below}point-dns`]: ines,
      [`${below}replay-databases`]: dora,
    },
    point_of_no_return: typed(`${below}point-dns`),
  };
}

/**
 * Harbor survived the loss of the region. The public endpoint is healthy while the facts table can be queried in the
 * new cluster.
 */
export function serveFront({ place, kit }: Akko): void {
  const ok = { body: { status: 'healthy' } };
  serve(place, HARBOR, [{ path: '/api/v2.0/health', good: ok, bad: { status: 503, body: {} } }]);
  const argv = [
    'kubectl',
    `--kubeconfig=${join(kit, 'kubeconfig')}`,
    `--namespace=${NAMESPACE}`,
    'exec',
    POD,
    '--',
    'psql',
    '--no-psqlrc',
    '--username=postgres',
    '--dbname=akko_data',
    '-At',
    '--command=SELECT count(*) FROM public.facts',
  ];
  serve(place, FRONT, [
    { path: '/', good: ok, bad: { status: 503, body: {} }, probes: { facts: { kind: 'number', min: ROWS, argv } } },
  ]);
}

/** Checks that the rehearsal's own teardown emptied the sandbox cluster. */
function left(place: RehearsalPlace): string[] {
  const found = kubectl(place, ['get', 'namespaces', '--output=name']);
  return [NAMESPACE, 'velero']
    .filter((name) => found.includes(`namespace/${name}\n`))
    .map((name) => `the namespace ${name} is still there, with ${CONSUMERS.length} applications`);
}
