/**
 * Live runs that cover what a rehearsal skips: the region's own workspace, the kubeconfig from Terraform, and fencing.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { z } from 'zod';
import { typed, writeAnswers, type Answers } from '../answers.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { failoverAnswers } from './failover-answers.ts';
import { ageRepository, makeHistory, moveWalToStore, USERS_AT_MOMENT } from './history.ts';
import { endRebuilt, faultsOfRebuild, loseEverything, nameMoved, prepareZone, REBUILD_PROGRAMS } from './rebuild.ts';
import { ADDRESSES } from './regions.ts';
import { NAMESPACE } from './repository.ts';
import { labValues } from './sandbox.ts';
import { faults } from './veza.ts';

const PUBLIC_PORT = 25_458;

/**
 * `api_server` is not set, the kit's kubeconfigs point to the lost cluster, and the latest users exist only in the
 * archived WAL.
 */
export function liveRebuild(region: 'primary' | 'dr'): Rehearsal {
  const isFailover = region === 'dr';
  let isFencedFirst = false;
  const lostCluster = createServer((_request, response) => response.writeHead(503).end());
  const loadBalancer = createServer((_request, response) => response.end('Veza'));
  return {
    runbook: isFailover ? 'veza-cluster-failover' : 'veza-cluster-rebuild',
    variant: 'live, from the hourly backups',
    isLive: true,
    units: ['cluster-dns', 'terraform', 'vault', 'second-node-stand-in', 'knot'],
    programs: {
      ...REBUILD_PROGRAMS,
      curl: 'stand-in',
      install: 'real',
      rsync: 'real',
      test: 'real',
      pgbackrest: 'real',
      postgres: 'real',
      pg_ctl: 'real',
      pg_dump: 'real',
      psql: 'real',
    },
    people: [
      { name: 'Operator of the lab', roles: ['operator', 'dba'], credentialEnv: 'LAB_OPERATOR' },
      { name: 'Ingrid Solberg', roles: ['incident-lead'], credentialEnv: 'LAB_LEAD' },
    ],
    async prepare(place) {
      const { veza, params, env } = await loseEverything(place);
      makeHistory(veza, { isDamaged: false });
      prepareZone(veza);
      await once(lostCluster.listen(0, '127.0.0.1'), 'listening');
      await once(loadBalancer.listen(PUBLIC_PORT, ADDRESSES.dr), 'listening');
      lostCluster.once('request', () => {
        isFencedFirst = nameMoved(place).length > 0;
      });
      const { port } = z.object({ port: z.number() }).parse(lostCluster.address());
      for (const name of ['kubeconfig', 'kubeconfig-dr']) writeFileSync(join(veza.kit, name), kubeconfigFor(port));
      return {
        env,
        outageAt: ageRepository(veza),
        params: {
          ...params,
          ...labValues(place),
          ...moveWalToStore(veza),
          restore_from: 'repository',
          k8s_namespace: NAMESPACE,
          vault_path: 'secret/veza/rehearsal',
          dns_cached: 'false',
          public_scheme: 'http',
          public_port: String(PUBLIC_PORT),
          kubeconfig: join(veza.kit, isFailover ? 'kubeconfig-dr' : 'kubeconfig'),
        },
        options: ['--acknowledge-unsigned', 'This is the lab.', '--proceed-not-ready', 'This is the lab.'],
        answers: writeAnswers(place, isFailover ? liveFailoverAnswers() : REBUILD_ANSWERS),
      };
    },
    check: async (place) => [
      ...(await faults(place, USERS_AT_MOMENT)),
      ...faultsOfRebuild(place, region),
      ...(isFailover ? nameMoved(place) : []),
      ...(isFailover && !isFencedFirst ? ['nothing tried to stop the old backend before DNS changed'] : []),
    ],
    async finish(place) {
      lostCluster.close();
      loadBalancer.close();
      await endRebuilt(place);
    },
  };
}

const REBUILD_ANSWERS: Answers = {
  confirmations: { 'backups-run': { note: 'The lab has no backup job.' } },
  point_of_no_return: typed('terraform-apply', 'start-restore'),
};

function liveFailoverAnswers(): Answers {
  const answers = failoverAnswers('');
  const notified = ['on-call', 'leaders', 'status-page', 'inside', 'resolved'].map(
    (name) => [`tell-${name}`, { note: 'The lab notifies nobody.' }] as const,
  );
  return { ...answers, confirmations: { ...answers.confirmations, ...Object.fromEntries(notified) } };
}

function kubeconfigFor(port: number): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'lost',
    contexts: [{ name: 'lost', context: { cluster: 'lost' } }],
    clusters: [{ name: 'lost', cluster: { server: `http://127.0.0.1:${port}` } }],
  });
}
