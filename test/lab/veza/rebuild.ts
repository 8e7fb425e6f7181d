/** Shared code for the rehearsals in which everything is lost and rebuilt from the kit. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { kubectl } from '../kubernetes/cluster.ts';
import { giveToLab } from '../lab-account.ts';
import { ensurePackages } from '../packages.ts';
import { labRun } from '../postgres-server.ts';
import { LAB_PATH } from '../place.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { DNS_PORT, moveNamesBack, resolve, updateKey } from '../units/knot.ts';
import { askVault, VAULT_ADDR, vaultFolder } from '../units/vault.ts';
import type { Fidelity } from '../unit.ts';
import { ADDRESSES, faultsOfTerraform } from './regions.ts';
import { NAMESPACE } from './repository.ts';
import { dumpVeza, endVeza, loseVeza, newestDump, sql, startVeza, USERS, vezaOf, type Veza } from './veza.ts';

const SESSION_KEY = 'only-vault-has-this';
const PUBLIC_NAME = 'app.veza.test';

/** Terraform is real, but its only resource provisions nothing, because no cloud is available here. */
export const REBUILD_PROGRAMS: Readonly<Record<string, Fidelity>> = {
  kubectl: 'real',
  terraform: 'real',
  sha256sum: 'real',
  knsupdate: 'real',
  jq: 'real',
  dd: 'real',
  pg_restore: 'real',
  kdig: 'real',
  vault: 'real',
};

export interface Lost {
  veza: Veza;
  outageAt: string;
  params: Record<string, string>;
  env: Record<string, string>;
}

/**
 * Starts Veza, takes a dump, and destroys everything except the kit. The kit has no recent WAL, which must not block
 * the recovery.
 */
export async function loseEverything(place: RehearsalPlace): Promise<Lost> {
  ensurePackages(['jq', 'curl', 'rsync', 'postgresql-15']);
  const veza = await startVeza(place);
  // The dump refers to a role that does not exist on a new server.
  sql(veza, 'CREATE ROLE monitoring; GRANT SELECT ON users TO monitoring');
  dumpVeza(veza);
  const outageAt = await loseVeza(veza);
  addTraps(veza);
  const env = {
    PATH: `${vaultFolder(place)}:${LAB_PATH}`,
    VAULT_ADDR,
    VAULT_TOKEN: await fillVault(veza),
  };
  return { veza, outageAt, env, params: { dump_file: newestDump(veza), users_min: String(USERS) } };
}

/**
 * As in Veza's document, Git contains a placeholder for the application's Secret, and the database pod mounts the
 * backup claim.
 */
function addTraps({ kit }: Veza): void {
  const placeholder = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'veza-secrets' },
    stringData: { 'database-url': 'postgresql:///change-me' },
  };
  writeFileSync(join(kit, 'repo/k8s/secrets/placeholder.yaml'), JSON.stringify(placeholder));
  const server = join(kit, 'repo/k8s/postgres/server.yaml');
  const volumes = JSON.stringify([
    { name: 'backups', persistentVolumeClaim: { claimName: 'postgres-backup-storage' } },
  ]);
  writeFileSync(server, readFileSync(server, 'utf8').replace('"containers":', `"volumes": ${volumes}, "containers":`));
}

/** Checks that the right region was built and that every secret was restored from Vault. */
export function faultsOfRebuild(place: RehearsalPlace, region: keyof typeof ADDRESSES): string[] {
  const key = kubectl(place, [
    '--namespace',
    NAMESPACE,
    'get',
    'secret/veza-secrets',
    '--output=jsonpath={.data.session-key}',
  ]);
  return [
    ...faultsOfTerraform(join(vezaOf(place).kit, 'repo'), region),
    ...(Buffer.from(key, 'base64').toString() === SESSION_KEY ? [] : ['session-key did not come back from Vault']),
  ];
}

/** Populates Vault, which survives the loss of the cluster. Returns a token that can only read these secrets. */
async function fillVault({ kit, place }: Veza): Promise<string> {
  const path = 'secret/data/veza/rehearsal';
  const data = { 'database-url': readFileSync(join(kit, 'database-url'), 'utf8'), 'session-key': SESSION_KEY };
  await askVault(place, path, { data });
  await askVault(place, 'sys/policies/acl/veza', { policy: `path "${path}" { capabilities = ["read"] }` });
  const answer = await askVault(place, 'auth/token/create', { policies: ['veza'] });
  return z.object({ auth: z.object({ client_token: z.string() }) }).parse(JSON.parse(answer)).auth.client_token;
}

/** Copies the zone's update key into the kit and points the name at the lost region, for both IPv4 and IPv6. */
export function prepareZone({ place, kit }: Veza): void {
  copyFileSync(updateKey(place), join(kit, 'dns.key'));
  giveToLab(join(kit, 'dns.key'));
  moveNamesBack(place);
  const update = `server 127.0.0.1 ${DNS_PORT}\nzone veza.test.\nupdate add ${PUBLIC_NAME}. 60 AAAA ::1\nsend\nquit\n`;
  labRun(['knsupdate', '-k', updateKey(place)], kit, update);
}

export async function endRebuilt(place: RehearsalPlace): Promise<void> {
  await endVeza(place);
  moveNamesBack(place);
}

/** Checks that the name resolves to the DR region and that the non-critical workloads are also running. */
export function faultsOfRegion(place: RehearsalPlace): string[] {
  const address = resolve(place, PUBLIC_NAME);
  const ready = kubectl(place, [
    '--namespace',
    NAMESPACE,
    'get',
    'deployments',
    '--output=jsonpath={range .items[*]}{.metadata.name}={.status.readyReplicas} {end}',
  ]);
  const missing = ['veza-backend-api', 'veza-frontend', 'veza-chat', 'veza-monitoring'].filter(
    (name) => !ready.includes(`${name}=1`),
  );
  return [
    ...(address === ADDRESSES.dr ? [] : [`${PUBLIC_NAME} leads to ${address}`]),
    ...missing.map((name) => `${name} does not run`),
  ];
}

/** Checks only that the name resolves to the DR region, because the exercise tears down everything else. */
export function nameMoved(place: RehearsalPlace): string[] {
  return resolve(place, PUBLIC_NAME) === ADDRESSES.dr ? [] : [`${PUBLIC_NAME} leads to ${resolve(place, PUBLIC_NAME)}`];
}
