/** What the rehearsals share in which everything that ran is lost and comes back from the kit. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { kubectl } from '../kubernetes/cluster.ts';
import { giveToLab } from '../lab-account.ts';
import { ensurePackages } from '../packages.ts';
import { labRun } from '../postgres-server.ts';
import type { RehearsalPlace } from '../rehearsal.ts';
import { DNS_PORT, moveNamesBack, resolve, updateKey } from '../units/knot.ts';
import { askVault, VAULT_ADDR, vaultFolder } from '../units/vault.ts';
import type { Fidelity } from '../unit.ts';
import { ADDRESSES, faultsOfTerraform } from './regions.ts';
import { NAMESPACE } from './repository.ts';
import { dumpVeza, endVeza, loseVeza, newestDump, sql, startVeza, USERS, vezaOf, type Veza } from './veza.ts';

const SESSION_KEY = 'only-vault-has-this';
const PUBLIC_NAME = 'app.veza.test';

/** Terraform is the program itself, but its one resource builds nothing: no cloud can be had here. */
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

/** It ran, a dump was made, and then all was lost but the kit. The kit has no fresh WAL, which must not stop the recovery. */
export async function loseEverything(place: RehearsalPlace): Promise<Lost> {
  ensurePackages(['jq', 'curl', 'rsync', 'postgresql-15']);
  const veza = await startVeza(place);
  // The dump names an account that a new server lacks.
  sql(veza, 'CREATE ROLE monitoring; GRANT SELECT ON users TO monitoring');
  dumpVeza(veza);
  const outageAt = await loseVeza(veza);
  addTraps(veza);
  const env = {
    PATH: `${vaultFolder(place)}:/usr/local/bin:/usr/bin:/bin`,
    VAULT_ADDR,
    VAULT_TOKEN: await fillVault(veza),
  };
  return { veza, outageAt, env, params: { dump_file: newestDump(veza), users_min: String(USERS) } };
}

/** Git has a placeholder for the application's Secret, and the database's pod mounts the backup claim, as in Veza's document. */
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

/** The right region was built, and every secret came back from Vault. */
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

/** Vault outlived the cluster. Returns a token that may read these secrets and no others. */
async function fillVault({ kit, place }: Veza): Promise<string> {
  const path = 'secret/data/veza/rehearsal';
  const data = { 'database-url': readFileSync(join(kit, 'database-url'), 'utf8'), 'session-key': SESSION_KEY };
  await askVault(place, path, { data });
  await askVault(place, 'sys/policies/acl/veza', { policy: `path "${path}" { capabilities = ["read"] }` });
  const answer = await askVault(place, 'auth/token/create', { policies: ['veza'] });
  return z.object({ auth: z.object({ client_token: z.string() }) }).parse(JSON.parse(answer)).auth.client_token;
}

/** The key for the zone goes into the kit; the name leads to the region that is lost, also by IPv6. */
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

/** The name leads to the DR region, and what is not critical runs as well. */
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

/** Whether the name leads to the DR region; the drill takes everything else away again. */
export function nameMoved(place: RehearsalPlace): string[] {
  return resolve(place, PUBLIC_NAME) === ADDRESSES.dr ? [] : [`${PUBLIC_NAME} leads to ${resolve(place, PUBLIC_NAME)}`];
}
