/**
 * Rehearses Kredete's manual database failover for each kind of standby. A real standby is promoted and real pods
 * switch to it; RDS is emulated.
 */
import { deleteNamespace } from '../kubernetes/cluster.ts';
import { passwordOf, sqlOn } from '../postgres-server.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { emptyAws } from '../units/moto.ts';
import { PAIR_PORT, pairIn, PRIMARY_HOST, renewPair, STANDBY_HOST } from '../units/standby-pair.ts';
import { addressFaults, deployApplications, inNamespace, NAMESPACE } from './applications.ts';
import { createDatabases, PRIMARY_REGION, publishAddress, STANDBY_REGION, type StandbyKind } from './aws-account.ts';
import { type AwsGateway, openAwsGateway } from './aws-gateway.ts';
import {
  APPLICATIONS,
  applicationRows,
  makeKit,
  PROGRAMS,
  PROMOTE,
  sandbox,
  secretsIn,
  toolEnv,
  writeAnswers,
} from './kredete-lab.ts';

const DATABASE = 'kredete';
/** This namespace represents the primary region's cluster. */
const SERVING = 'kredete-serving';
const VARIANTS = { member: 'member of the cluster', replica: 'replica elsewhere', global: 'Aurora global database' };
const AURORA_STAND_INS = `
  CREATE FUNCTION aurora_replica_status() RETURNS TABLE (replica_lag_in_msec int) LANGUAGE sql
    AS $$ SELECT CASE WHEN state = 'streaming' THEN 20 END FROM pg_stat_replication $$;
  CREATE FUNCTION aurora_global_db_status() RETURNS TABLE (aws_region text, durability_lag_in_msec int) LANGUAGE sql
    AS $$ SELECT '${STANDBY_REGION}', replica_lag_in_msec FROM aurora_replica_status() $$;`;

/**
 * In the `member` variant, the serving cluster has a custom name. The other variants use one cluster for everything.
 */
export function databaseFailover(kind: StandbyKind): Rehearsal {
  let gateways: AwsGateway[] = [];
  return {
    runbook: 'kredete-database-failover',
    variant: VARIANTS[kind],
    units: ['standby-pair', 'moto', 'kubelet'],
    programs: PROGRAMS,
    async prepare(place) {
      const outage = new Date();
      const rows = applicationRows(new Date(outage.getTime() - 90_000));
      const pair = await renewPair(place, DATABASE, `${rows}${AURORA_STAND_INS}`);
      const kit = makeKit(place, passwordOf(pair.primary));
      await createDatabases(place, kind);
      const effects = { hosts: { 'kredete-standby': STANDBY_HOST }, promote: () => void sqlOn(pair.standby, PROMOTE) };
      const primary = await openAwsGateway(PRIMARY_REGION, effects);
      const standby = await openAwsGateway(STANDBY_REGION, effects);
      gateways = [primary, standby];
      const regions = { [NAMESPACE]: STANDBY_REGION, ...(kind === 'member' ? { [SERVING]: PRIMARY_REGION } : {}) };
      for (const region of Object.values(regions)) publishAddress(place, region, PRIMARY_HOST);
      deployApplications(place, { server: pair.primary, host: PRIMARY_HOST, regions });
      if (kind !== 'global') inNamespace(place, 'scale', 'deployment/api-platform', '--replicas=0');
      return {
        params: { kit, primary_host: PRIMARY_HOST, standby_host: STANDBY_HOST },
        system: { name: 'kredete', fields: { rehearsal: sandboxes(kind, primary, standby) } },
        answers: writeAnswers(place, answers(kind)),
        env: toolEnv(place, kit),
        outageAt: outage.toISOString(),
      };
    },
    check: async (place) => [...secretsIn(place), ...afterwards(place, kind)],
    async finish(place) {
      for (const { server } of gateways) server.close();
      for (const name of [NAMESPACE, SERVING]) deleteNamespace(place, name);
      await emptyAws();
    },
  };
}

function sandboxes(kind: StandbyKind, primary: AwsGateway, standby: AwsGateway): object {
  return {
    values: { standby_port: PAIR_PORT, replicas: 1, primary_context: kind === 'member' ? 'our-own-name' : '' },
    places: {
      primary: sandbox.aws(primary, PRIMARY_REGION),
      standby: sandbox.aws(standby),
      'primary-k8s': sandbox.cluster(SERVING),
      'standby-k8s': sandbox.cluster(NAMESPACE),
      'primary-db': sandbox.database(PRIMARY_HOST, PAIR_PORT),
      'standby-db': sandbox.database(STANDBY_HOST, PAIR_PORT),
    },
  };
}

/** The old primary is still reachable, so this checks where the applications actually write after the failover. */
function afterwards(place: RehearsalPlace, kind: StandbyKind): string[] {
  const kept = sqlOn(
    pairIn(place).standby,
    "INSERT INTO credit_applications VALUES (0, 'written after the failover', now()); SELECT count(*) FROM credit_applications",
    DATABASE,
  );
  const size = inNamespace(place, 'get', 'deployment/api-platform', '--output=jsonpath={.spec.replicas}');
  return [
    ...(kept === String(APPLICATIONS + 1) ? [] : [`the new primary holds ${kept} applications`]),
    ...(kind === 'member' && size !== '0' ? ['a failover inside the primary region started the standby region'] : []),
    ...addressFaults(place, STANDBY_HOST, kind === 'member' ? SERVING : NAMESPACE),
  ];
}

function answers(kind: StandbyKind): string {
  return `decisions: { regulator-question: 'no', choose-standby: ${kind} }
confirmations:
  tell-engineering: { note: Written into the channel. }
  tell-executives: { note: Mail sent. }
  tell-partners: { note: Put on the status page. }
  tell-executives-restored: { note: Mail sent. }
  tell-partners-restored: { note: Put on the status page. }
point_of_no_return: { fail-over: fail-over, promote: promote, promote-aurora: promote-aurora }
`;
}
