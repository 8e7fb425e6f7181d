/** Deploys all of AKKO in the lab cluster with a day of backups, and then simulates the loss of the cluster. */
import { randomBytes } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { labEnv } from '../daemon.ts';
import { replaceWithImportedKit } from '../imported-kit.ts';
import { applyObjects, deleteNamespace, kubeconfigOf, kubectl } from '../kubernetes/cluster.ts';
import { namespaceOf } from '../kubernetes/pods.ts';
import { giveToLab } from '../lab-account.ts';
import { LAB_PATH } from '../place.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { makeBucket, removeBucket, writeCredentials } from '../s3/client.ts';
import { moveName, updateKey } from '../units/knot.ts';
import { minioPrograms } from '../units/minio.ts';
import { toolFolder } from '../units/stand-ins.ts';
import { installVelero, removeVelero, velero, veleroFolder } from '../units/velero.ts';
import { akkoOf, BUCKET, dump, NAMESPACE, sql, type Akko } from './akko.ts';
import { addOldCredentials } from './old-credentials.ts';
import { CONSUMERS, makeAkkoRepository, type Site } from './release.ts';
import { DOMAIN } from './sandbox.ts';
import { endWarehouse, startWarehouse } from './warehouse.ts';

export const ROWS = 400;
/** Address that the DNS names resolve to before the disaster. */
const OLD_ADDRESS = '127.0.0.9';
const SCHEDULE = 'akko-velero-ns-akko';

/** Returns the PATH for runs, and for the lab's own calls to the release scripts. */
export function akkoEnv(place: RehearsalPlace): Record<string, string> {
  const folders = [minioPrograms, toolFolder, veleroFolder].map((folderOf) => folderOf(place));
  return { PATH: `${folders.join(':')}:${LAB_PATH}` };
}

/** Starts AKKO, populates it and backs up everything. `lastGood` is the time up to which the backups are trusted. */
export async function startWhole(place: RehearsalPlace, site: Site = {}): Promise<{ akko: Akko; lastGood: string }> {
  const akko = akkoOf(place);
  await makeKit(akko, site);
  applyObjects(place, [namespaceOf(NAMESPACE)]);
  inRepository(akko, 'helm/scripts/deploy-from-harbor.sh');
  for (const { database, table } of CONSUMERS) fill(akko, database, table);
  for (const { name, kind } of CONSUMERS)
    kubectl(place, ['--namespace', NAMESPACE, 'rollout', 'status', `${kind.toLowerCase()}/${name}`, '--timeout=120s']);
  sql(
    akko,
    `SET ROLE airflow; ALTER TABLE dag ADD dag_id serial, ADD is_paused bool DEFAULT false;
    CREATE TABLE connection AS SELECT 'production' AS host, 'of-no-value' AS password, '{}' AS extra`,
    'airflow',
  );
  addOldCredentials(akko);
  storeObjects(akko);
  let lastGood = '';
  for (const { database, prefix } of CONSUMERS) lastGood = await dump(akko, database, prefix);
  return { akko, lastGood };
}

async function makeKit(akko: Akko, site: Site): Promise<void> {
  const { place, kit, backups } = akko;
  for (const path of [kit, join(kit, 'images'), join(kit, 'dumps', 'pg'), join(kit, 'dumps', 'pg-data'), backups])
    mkdirSync(path, { recursive: true, mode: 0o755 });
  chmodSync(backups, 0o777);
  copyFileSync(kubeconfigOf(place, 'admin'), join(kit, 'kubeconfig'));
  copyFileSync(updateKey(place), join(kit, 'dns.key'));
  writeCredentials(join(kit, 's3-credentials'));
  writeFileSync(join(kit, 'registry.json'), JSON.stringify({ auths: {} }), { mode: 0o600 });
  await startWarehouse(akko);
  makeAkkoRepository(join(kit, 'repository'), randomBytes(12).toString('hex'), {
    ...site,
    volumes: { '/backups': backups, ...site.volumes },
  });
  giveToLab(kit);
  await replaceWithImportedKit(place, join(kit, 'repository'));
  moveNameBack(place);
  await makeBucket(BUCKET);
}

function inRepository({ place, kit }: Akko, program: string): void {
  const env = {
    ...labEnv(),
    ...akkoEnv(place),
    KUBECONFIG: kubeconfigOf(place, 'admin'),
    AKKO_VERSION: '2026.04',
    AKKO_DOMAIN: DOMAIN,
  };
  execFileSync('bash', [program], {
    cwd: join(kit, 'repository'),
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
}

function fill(akko: Akko, database: string, table: string): void {
  const [schema = ''] = table.split('.');
  sql(
    akko,
    `SET ROLE "${database}"; CREATE SCHEMA IF NOT EXISTS ${schema}; CREATE TABLE ${table} AS SELECT g AS id, md5(g::text) AS name, (now() - g * interval '1 minute')::timestamptz AS updated_at FROM generate_series(0, ${ROWS - 1}) g`,
    database,
  );
}

/** Takes the backup that Velero's nightly schedule would take in the cluster that is about to be lost. */
function storeObjects({ place, kit }: Akko): void {
  installVelero(place, { bucket: BUCKET, prefix: 'velero', credentials: join(kit, 's3-credentials') });
  velero(place, 'schedule', 'create', SCHEDULE, '--schedule=0 1 * * *', `--include-namespaces=${NAMESPACE}`);
  velero(place, 'backup', 'create', `--from-schedule=${SCHEDULE}`, '--wait');
}

/** Simulates losing the cluster by deleting both namespaces and Velero's CRDs. Returns the time (RFC 3339, UTC). */
export function loseCluster(place: RehearsalPlace): string {
  const outageAt = new Date().toISOString();
  deleteNamespace(place, NAMESPACE);
  removeVelero(place);
  return outageAt;
}

export async function endWhole(place: RehearsalPlace): Promise<void> {
  loseCluster(place);
  moveNameBack(place);
  await removeBucket(BUCKET);
  await endWarehouse(place);
}

function moveNameBack(place: RehearsalPlace): void {
  for (const prefix of ['', 'keycloak.', 'logs.'])
    moveName(place, `${prefix}${DOMAIN}`, OLD_ADDRESS, 60, 'customer.example');
}
