/**
 * Drill 2: the cluster is lost with all that ran in it. Objects come back from the bucket, the installation is laid over them, eight databases
 * are replayed from their dumps, the warehouse from its replica, and a real name server leads to the new balancer. Velero and k3d are
 * stand-ins, the release's programs are the lab's, and the one cluster that the lab has is emptied instead of made anew.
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

const REPLAYS = ['keycloak', 'airflow', 'openmetadata', 'superset', 'mlflow', 'polaris', 'aden', 'data'].map(
  (name) => `replay-${name}`,
);

export const rehearsal: Rehearsal = {
  runbook: 'akko-full-cluster',
  units: ['cluster-dns', 's3', 'knot', 'helm', 'health', 'velero', 'minio', 'stand-ins'],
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
    bash: 'stand-in', // the real bash, but the scripts are the lab's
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

/** As they were written when each database had an approval of its own. @param below the path of the call, with its slash */
export function rebuildAnswers(below: string): Answers {
  const [dora, ines] = [[{ by: 'Dora', credential_env: 'DORA' }], [{ by: 'Ines', credential_env: 'INES' }]];
  const replays = REPLAYS.map((call) => `${below}${call}/recreate-database`);
  return {
    decisions: { [`${below}choose-target`]: 'k3d' },
    confirmations: {
      [`${below}tell-executives`]: { note: 'Told by phone.' },
      [`${below}tell-users`]: { note: 'Told by phone.' },
      [`${below}tell-restored`]: { note: 'Told by phone.' },
      [`${below}note-number`]: { note: 'In the drill log.', checklist: ticked(3) },
    },
    approvals: {
      [`${below}agree-to-rebuild`]: ines,
      [`${below}point-dns`]: ines,
      ...Object.fromEntries(replays.map((step) => [step, dora])),
    },
    point_of_no_return: typed(`${below}point-dns`, ...replays),
  };
}

/** Harbor outlived the region; the front door is open while the facts can be counted in the new cluster. */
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

/** The rehearsal's own teardown took the scratch cluster's content away. */
function left(place: RehearsalPlace): string[] {
  const found = kubectl(place, ['get', 'namespaces', '--output=name']);
  return [NAMESPACE, 'velero']
    .filter((name) => found.includes(`namespace/${name}\n`))
    .map((name) => `the namespace ${name} is still there, with ${CONSUMERS.length} applications`);
}
