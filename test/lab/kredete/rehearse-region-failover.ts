/**
 * Rehearses Kredete's automatic region failover: the primary is down, DNS has switched, the real standby is promoted
 * and the parameter is updated. RDS, Route 53 and Parameter Store are emulated.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deleteNamespace } from '../kubernetes/cluster.ts';
import { giveToLab } from '../lab-account.ts';
import { passwordOf, sqlOn, startServer, stopServer } from '../postgres-server.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { DNS_PORT, moveName, ZONE } from '../units/knot.ts';
import { aws, emptyAws } from '../units/moto.ts';
import { ask, REDIS_PORT } from '../units/redis.ts';
import { PAIR_PORT, pairIn, PRIMARY_HOST, renewPair, STANDBY_HOST } from '../units/standby-pair.ts';
import { addressFaults, deployApplications, NAMESPACE } from './applications.ts';
import { createDatabases, publishAddress, STANDBY_REGION } from './aws-account.ts';
import { type AwsGateway, openAwsGateway } from './aws-gateway.ts';
import {
  APPLICATIONS,
  applicationRows,
  APPROVER,
  makeKit,
  PROGRAMS,
  PROMOTE,
  sandbox,
  secretsIn,
  toolEnv,
  writeAnswers,
} from './kredete-lab.ts';

const DATABASE = 'kredete';
const NAME = `api.${ZONE}`;
const STANDBY_ADDRESS = '127.0.0.9';
const PRIMARY_ADDRESS = '127.0.0.1';
const CACHED = 'application:1';

/**
 * The answer to every decision. With `by-hand`, the manual commands also run, even though the automated steps finished
 * in time.
 */
type Way = 'automatic' | 'by-hand';

export function regionFailover(way: Way): Rehearsal {
  let gateway: AwsGateway | undefined;
  return {
    runbook: 'kredete-region-failover',
    ...(way === 'by-hand' ? { variant: 'manual', people: [APPROVER] } : {}),
    units: ['standby-pair', 'moto', 'knot', 'redis', 'kubelet'],
    programs: { ...PROGRAMS, grep: 'real', kdig: 'real', 'redis-cli': 'real' },
    async prepare(place) {
      const outage = new Date();
      const pair = await renewPair(place, DATABASE, applicationRows(new Date(outage.getTime() - 4 * 60_000)));
      const kit = makeKit(place, passwordOf(pair.primary));
      writeFileSync(join(kit, 'redis-password'), readFileSync(join(place.state, 'redis', 'password')), { mode: 0o600 });
      giveToLab(kit);
      await createDatabases(place, 'replica');
      gateway = await openAwsGateway(STANDBY_REGION, { hosts: { 'kredete-standby': STANDBY_HOST } });
      const healthCheck = publish(place);
      // The pods started before the incident, so they have the old address.
      publishAddress(place, STANDBY_REGION, PRIMARY_HOST);
      const host = way === 'automatic' ? STANDBY_HOST : PRIMARY_HOST;
      deployApplications(place, { server: pair.primary, host, regions: { [NAMESPACE]: STANDBY_REGION } });
      stopServer(pair.primary);
      happenByItself(place);
      return {
        params: { kit, health_check: healthCheck, standby_address: STANDBY_ADDRESS, standby_host: STANDBY_HOST },
        system: { name: 'kredete', fields: { rehearsal: sandboxes(gateway, writeChangeBatch(kit)) } },
        answers: writeAnswers(place, answers(way)),
        env: toolEnv(place, kit),
        outageAt: outage.toISOString(),
      };
    },
    check: async (place) => [...secretsIn(place), ...afterwards(place), ...addressFaults(place, STANDBY_HOST)],
    async finish(place) {
      gateway?.server.close();
      deleteNamespace(place, NAMESPACE);
      moveName(place, NAME, PRIMARY_ADDRESS);
      ask(place, 'DEL', CACHED);
      startServer(pairIn(place).primary);
      await emptyAws();
    },
  };
}

function sandboxes(gateway: AwsGateway, batch: string): object {
  return {
    values: {
      zone_name: ZONE,
      public_name: NAME,
      dns_server: '127.0.0.1',
      dns_port: DNS_PORT,
      change_batch: batch,
      standby_port: PAIR_PORT,
      replicas: 1,
      redis_host: '127.0.0.1',
      redis_port: REDIS_PORT,
    },
    places: {
      standby: sandbox.aws(gateway),
      'standby-k8s': sandbox.cluster(NAMESPACE),
      'standby-db': sandbox.database(STANDBY_HOST, PAIR_PORT),
    },
  };
}

/** Creates the zone and the primary region's health check, and returns the health check ID. */
function publish(place: RehearsalPlace): string {
  aws(
    place,
    STANDBY_REGION,
    'route53',
    'create-hosted-zone',
    `--name=${ZONE}`,
    '--caller-reference=lab',
    '--query=HostedZone.Id',
  );
  return aws(
    place,
    STANDBY_REGION,
    'route53',
    'create-health-check',
    '--caller-reference=lab',
    '--health-check-config=Type=HTTPS,FullyQualifiedDomainName=api.kredete.com,FailureThreshold=3,RequestInterval=10,Disabled=false',
    '--query=HealthCheck.Id',
  );
}

/** Simulates what Route 53 and the eu-west-1 jobs do automatically in the first minutes. */
function happenByItself(place: RehearsalPlace): void {
  moveName(place, NAME, STANDBY_ADDRESS);
  sqlOn(pairIn(place).standby, PROMOTE);
  publishAddress(place, STANDBY_REGION, STANDBY_HOST);
  ask(place, 'SET', CACHED, 'warm');
}

function afterwards(place: RehearsalPlace): string[] {
  const kept = sqlOn(
    pairIn(place).standby,
    "INSERT INTO credit_applications VALUES (0, 'written in eu-west-1', now()); SELECT count(*) FROM credit_applications",
    DATABASE,
  );
  return kept === String(APPLICATIONS + 1) ? [] : [`the new primary holds ${kept} applications`];
}

function writeChangeBatch(kit: string): string {
  const file = join(kit, 'dns-failover.json');
  const ResourceRecordSet = { Name: NAME, Type: 'A', TTL: 60, ResourceRecords: [{ Value: STANDBY_ADDRESS }] };
  writeFileSync(file, JSON.stringify({ Changes: [{ Action: 'UPSERT', ResourceRecordSet }] }));
  giveToLab(file);
  return file;
}

function answers(way: Way): string {
  const approval = `[{ by: ${APPROVER.name}, credential_env: ${APPROVER.credentialEnv} }]`;
  const approvals = `approvals: { move-name: ${approval}, promote-by-hand: ${approval} }
point_of_no_return: { move-name: move-name, promote-by-hand: promote-by-hand }
`;
  return `decisions: { regulator-question: 'yes', traffic-how: ${way}, promotion-how: ${way}, address-how: ${way}, scaling-how: ${way} }
${way === 'by-hand' ? approvals : ''}confirmations:
  tell-engineering: { note: Written into the channel. }
  tell-executives: { note: Mail sent. }
  tell-partners: { note: Put on the status page. }
  call-regulator: { note: Spoke to the duty desk. }
  alert-seen: { note: The person on duty was rung; the lab has no PagerDuty., checklist: [true] }
  tell-executives-restored: { note: Mail sent. }
  tell-partners-restored: { note: Put on the status page. }
`;
}
