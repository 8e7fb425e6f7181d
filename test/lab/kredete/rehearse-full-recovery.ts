/**
 * Rehearses Kredete's five-stage full recovery for each database source. Terraform, Kubernetes, PostgreSQL and the
 * backup data are real. RDS, Route 53, Parameter Store and Terraform's stores are emulated, and Velero is a stand-in.
 * The emulation moves no data, so in the snapshot variant the rows come from `prepare`. The dump from S3 is really
 * restored.
 */
import { createHash } from 'node:crypto';
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asksPostgres } from '../endpoints.ts';
import { replaceWithImportedKit } from '../imported-kit.ts';
import { applyObjects, deleteNamespace, kubectl } from '../kubernetes/cluster.ts';
import { BUSYBOX } from '../kubernetes/images.ts';
import { giveToLab } from '../lab-account.ts';
import { passwordOf } from '../postgres-server.ts';
import { LAB_PATH } from '../place.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { makeBucket, removeBucket, S3_ENDPOINT, S3_REGION, writeCredentials } from '../s3/client.ts';
import { serve } from '../units/health.ts';
import { DNS_PORT, moveName, ZONE } from '../units/knot.ts';
import { aws, emptyAws } from '../units/moto.ts';
import { labPostgres, POSTGRES_PORT } from '../units/postgres.ts';
import { installVelero, removeVelero, velero, veleroFolder } from '../units/velero.ts';
import { ACCOUNT, addressFaults, deployApplications, inNamespace, NAMESPACE } from './applications.ts';
import { createCluster, publishAddress, STANDBY_REGION } from './aws-account.ts';
import { type AwsGateway, openAwsGateway } from './aws-gateway.ts';
import {
  APPLICATIONS,
  applicationRows,
  APPROVER,
  makeKit,
  PROGRAMS,
  sandbox,
  secretsIn,
  toolEnv,
  writeAnswers,
} from './kredete-lab.ts';

const DATABASE = 'kredete';
const LOST_HOST = '127.0.0.2';
const RESTORED_HOST = '127.0.0.1';
const VELERO_BUCKET = 'kredete-velero';
/** The backup contains more than just the applications' namespace. */
const OTHER_NAMESPACE = 'kredete-ingress';
const COMPONENTS = { api: 18081, origination: 18082, partner: 18083, portal: 18084, admin: 18085 };
const NAME = `api.${ZONE}`;
/** Workers that would repeat payouts if they ran on the restored data. */
const WORKERS = { Deployment: 'payout-worker', StatefulSet: 'payout-ledger' };

export function fullRecovery(source: 'snapshot' | 's3'): Rehearsal {
  let gateway: AwsGateway | undefined;
  return {
    runbook: 'kredete-full-recovery',
    variant: source,
    units: ['postgres', 'moto', 'terraform', 'kubelet', 's3', 'velero', 'health', 'knot'],
    programs: {
      ...PROGRAMS,
      terraform: 'real',
      pg_restore: 'real',
      kdig: 'real',
      velero: 'stand-in',
      bash: 'stand-in', // The smoke test.
      curl: 'real',
      grep: 'real',
    },
    people: [APPROVER],
    async prepare(place) {
      const { server } = labPostgres(place);
      const kit = makeKit(place, passwordOf(server));
      await putRepositoryInKit(place, kit);
      await fillAccount(place);
      await backUpApplications(place);
      backUpDatabase(place, source, new Date(Date.now() - 20 * 60_000));
      loseEverything(place);
      serveComponents(place);
      moveName(place, NAME, LOST_HOST);
      gateway = await openAwsGateway(STANDBY_REGION, {
        hosts: { 'kredete-dr': RESTORED_HOST, 'kredete-cluster': RESTORED_HOST }, // moto may keep the snapshot source's name.
        moveName: (address) => moveName(place, NAME, address),
      });
      return {
        outageAt: new Date().toISOString(),
        answers: writeAnswers(place, answers(source)),
        params: { kit, applications_min: String(APPLICATIONS), dr_address: RESTORED_HOST },
        system: { name: 'kredete', fields: { rehearsal: sandboxes(place, kit, gateway) } },
        env: { ...toolEnv(place, kit), PATH: `${veleroFolder(place)}:${LAB_PATH}` },
      };
    },
    check: async (place) => [...secretsIn(place), ...afterwards(place)],
    async finish(place) {
      gateway?.server.close();
      moveName(place, NAME, RESTORED_HOST);
      for (const port of Object.values(COMPONENTS)) serve(place, port, []);
      loseEverything(place);
      await removeBucket(VELERO_BUCKET);
      dropDatabase(place);
      labPostgres(place).sql(`DROP ROLE IF EXISTS ${ACCOUNT}`, 'postgres');
      await emptyAws();
    },
  };
}

function sandboxes(place: RehearsalPlace, kit: string, gateway: AwsGateway): object {
  const urls = Object.entries(COMPONENTS).map(
    ([name, port]) => [`${name}_url`, `http://127.0.0.1:${port}/health`] as const,
  );
  return {
    values: {
      ...Object.fromEntries(urls),
      zone_name: ZONE,
      public_name: NAME,
      dns_server: '127.0.0.1',
      dns_port: DNS_PORT,
      change_batch: join(kit, 'dns-failover.json'),
      db_class: 'db.r5.large',
      db_subnets: 'default',
      platform_namespaces: OTHER_NAMESPACE,
      start_list: 'api-platform credit-origination',
      replicas: 1,
      velero_location: `region=${S3_REGION},s3ForcePathStyle=true,s3Url=${S3_ENDPOINT}`,
      velero_credentials: join(place.dataDir, 'rehearsal', 'kredete', 'velero-credentials'),
    },
    places: {
      standby: sandbox.aws(gateway),
      'dr-k8s': sandbox.cluster(NAMESPACE),
      'dr-db': sandbox.database(RESTORED_HOST, POSTGRES_PORT),
    },
  };
}

/** The worker is also in the API tier, so only its name distinguishes it from the other workloads. */
function worker(kind: string, name: string): object {
  const labels = { app: name, tier: 'api' };
  const containers = [{ name, image: BUSYBOX, imagePullPolicy: 'Never' }];
  // No node has this label. Only the replica count matters, so no pod needs to run.
  const template = { metadata: { labels }, spec: { nodeSelector: { pays: 'yes' }, containers } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace: NAMESPACE, labels },
    spec: kind === 'StatefulSet' ? { ...spec, serviceName: name } : spec,
  };
}

/** Copies the repository with its checksums into the kit, and to the location that the rehearsal runs it from. */
async function putRepositoryInKit(place: RehearsalPlace, kit: string): Promise<void> {
  const from = join(import.meta.dirname, 'repository');
  const sums = globSync('**/*.{tf,sh}', { cwd: from })
    .sort()
    .map(
      (path) =>
        `${createHash('sha256')
          .update(readFileSync(join(from, path)))
          .digest('hex')}  ${path}\n`,
    );
  cpSync(from, join(kit, 'repository'), { recursive: true });
  writeFileSync(join(kit, 'repository', 'SHA256SUMS'), sums.join(''));
  const batch = readFileSync(join(from, 'dns-failover.json'));
  writeFileSync(join(kit, 'dns-failover.json'), batch);
  writeFileSync(join(kit, 'SHA256SUMS'), `${createHash('sha256').update(batch).digest('hex')}  dns-failover.json\n`);
  const used = join(place.dataDir, 'rehearsal');
  mkdirSync(used, { recursive: true });
  cpSync(from, join(used, 'kredete'), { recursive: true });
  writeCredentials(join(used, 'kredete', 'velero-credentials'));
  giveToLab(kit);
  giveToLab(used);
  await replaceWithImportedKit(place, join(used, 'kredete'));
}

/**
 * Deploys the applications against the lost database and backs them up with the schedule that rehearsals restore from.
 */
async function backUpApplications(place: RehearsalPlace): Promise<void> {
  deployApplications(place, {
    server: labPostgres(place).server,
    host: LOST_HOST,
    regions: { [NAMESPACE]: STANDBY_REGION },
  });
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'backup', image: BUSYBOX }] } };
  const spec = { schedule: '0 2 1 1 *', jobTemplate: { spec: { template } } };
  applyObjects(place, [
    { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'backup', namespace: NAMESPACE }, spec },
    ...Object.entries(WORKERS).map(([kind, name]) => worker(kind, name)),
  ]);
  deleteNamespace(place, OTHER_NAMESPACE);
  kubectl(place, ['create', 'namespace', OTHER_NAMESPACE]);
  kubectl(place, [
    '--namespace',
    OTHER_NAMESPACE,
    'create',
    'deployment',
    'ingress',
    `--image=${BUSYBOX}`,
    '--replicas=0',
  ]);
  const credentials = join(place.dataDir, 'rehearsal', 'kredete', 'velero-credentials');
  await makeBucket(VELERO_BUCKET);
  installVelero(place, { bucket: VELERO_BUCKET, credentials });
  velero(
    place,
    'schedule',
    'create',
    'drill',
    '--schedule=0 1 * * *',
    `--include-namespaces=${NAMESPACE},${OTHER_NAMESPACE}`,
  );
  velero(place, 'backup', 'create', '--from-schedule=drill', '--wait');
}

async function fillAccount(place: RehearsalPlace): Promise<void> {
  await emptyAws();
  createCluster(place, STANDBY_REGION);
  publishAddress(place, STANDBY_REGION, LOST_HOST);
  for (const bucket of ['kredete-terraform-state', 'kredete-postgres-full']) {
    aws(
      place,
      STANDBY_REGION,
      's3api',
      'create-bucket',
      `--bucket=${bucket}`,
      `--create-bucket-configuration=LocationConstraint=${STANDBY_REGION}`,
    );
    aws(
      place,
      STANDBY_REGION,
      's3api',
      'put-bucket-versioning',
      `--bucket=${bucket}`,
      '--versioning-configuration=Status=Enabled',
    );
  }
  aws(
    place,
    STANDBY_REGION,
    'dynamodb',
    'create-table',
    '--table-name=kredete-terraform-locks',
    '--attribute-definitions=AttributeName=LockID,AttributeType=S',
    '--key-schema=AttributeName=LockID,KeyType=HASH',
    '--billing-mode=PAY_PER_REQUEST',
  );
  const zone = aws(
    place,
    STANDBY_REGION,
    'route53',
    'create-hosted-zone',
    '--name=kredete.test',
    '--caller-reference=lab',
    '--query=HostedZone.Id',
  );
  const record = {
    Changes: [
      {
        Action: 'UPSERT',
        ResourceRecordSet: { Name: 'api.kredete.test', Type: 'A', TTL: 60, ResourceRecords: [{ Value: LOST_HOST }] },
      },
    ],
  };
  aws(
    place,
    STANDBY_REGION,
    'route53',
    'change-resource-record-sets',
    `--hosted-zone-id=${zone}`,
    `--change-batch=${JSON.stringify(record)}`,
  );
}

/** Creates both sources, as in production: a cross-region snapshot copy and last night's full backup. */
function backUpDatabase(place: RehearsalPlace, source: 'snapshot' | 's3', newest: Date): void {
  const postgres = labPostgres(place);
  dropDatabase(place);
  postgres.sql(`CREATE DATABASE ${DATABASE}`, 'postgres');
  postgres.sql(applicationRows(newest), DATABASE);
  const dump = join(place.folder, 'full.dump');
  postgres.client('pg_dump', '--format=custom', `--file=${dump}`, DATABASE);
  aws(
    place,
    STANDBY_REGION,
    's3',
    'cp',
    '--no-progress',
    dump,
    `s3://kredete-postgres-full/full-${newest.toISOString().slice(0, 10)}.dump`,
  );
  aws(
    place,
    STANDBY_REGION,
    'rds',
    'create-db-cluster-snapshot',
    '--db-cluster-identifier=kredete-cluster',
    '--db-cluster-snapshot-identifier=kredete-cluster-copy',
  );
  if (source === 's3') postgres.sql('DROP TABLE credit_applications', DATABASE);
}

function dropDatabase(place: RehearsalPlace): void {
  labPostgres(place).sql(`DROP DATABASE IF EXISTS ${DATABASE} WITH (FORCE)`, 'postgres');
}

function loseEverything(place: RehearsalPlace): void {
  for (const name of [NAMESPACE, OTHER_NAMESPACE]) deleteNamespace(place, name);
  removeVelero(place);
}

/** Each component is healthy while the restored database contains the credit applications. */
function serveComponents(place: RehearsalPlace): void {
  const server = {
    host: RESTORED_HOST,
    port: POSTGRES_PORT,
    user: 'postgres',
    database: DATABASE,
    password: passwordOf(labPostgres(place).server),
  };
  const probe = {
    kind: 'number',
    min: APPLICATIONS,
    ...asksPostgres(server, 'SELECT count(*) FROM credit_applications'),
  } as const;
  for (const port of Object.values(COMPONENTS))
    serve(place, port, [
      {
        path: '/health',
        good: { body: { status: 'ok' } },
        bad: { status: 503, body: { status: 'down' } },
        probes: { database: probe },
      },
    ]);
}

/**
 * Checks that the restored data remains and that the Terraform and RDS resources created for the rehearsal are gone.
 */
function afterwards(place: RehearsalPlace): string[] {
  const kept = labPostgres(place).sql('SELECT count(*) FROM credit_applications', DATABASE);
  const other = kubectl(place, ['--namespace', OTHER_NAMESPACE, 'get', 'deployments', '--output=name']);
  const jobs = inNamespace(place, 'get', 'cronjobs', '--output=name');
  const clusters = aws(
    place,
    STANDBY_REGION,
    'rds',
    'describe-db-clusters',
    '--query=DBClusters[].DBClusterIdentifier',
  );
  const paying = Object.entries(WORKERS).filter(
    ([kind, name]) => inNamespace(place, 'get', kind, name, '--output=jsonpath={.spec.replicas}') !== '0',
  );
  return [
    ...paying.map(([, name]) => `${name} was started on the older data`),
    ...(kept === String(APPLICATIONS) ? [] : [`the restored database holds ${kept} applications`]),
    ...addressFaults(place, RESTORED_HOST),
    ...(other === '' ? [`the deployment in ${OTHER_NAMESPACE} was not restored`] : []),
    ...(jobs === '' ? [] : [`${jobs} came back before the data did`]),
    ...(clusters.includes('kredete-dr') ? ['the cluster kredete-dr is still there'] : []),
  ];
}

function answers(source: 'snapshot' | 's3'): string {
  return `decisions: { regulator-question: 'yes', choose-database-source: ${source}, choose-cutover: needed }
confirmations:
  tell-engineering: { note: Written into the channel. }
  tell-executives: { note: Mail sent. }
  tell-partners: { note: Put on the status page. }
  call-regulator: { note: Spoke to the duty desk. }
  tell-executives-restored: { note: Mail sent. }
  tell-partners-restored: { note: Put on the status page. }
approvals:
  cut-over: [{ by: ${APPROVER.name}, credential_env: ${APPROVER.credentialEnv} }]
point_of_no_return: { cut-over: cut-over }
`;
}
