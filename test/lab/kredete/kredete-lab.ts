/** Shared setup for Kredete's rehearsals: rows, the kit and answers. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesWith } from '../../support/secret-traces.ts';
import { kubeconfigOf } from '../kubernetes/cluster.ts';
import { giveToLab } from '../lab-account.ts';
import type { LabPerson, RehearsalPlace } from '../rehearsal.ts';
import { awsFiles } from '../units/moto.ts';
import type { Fidelity, LabPlace } from '../unit.ts';
import type { AwsGateway } from './aws-gateway.ts';
import { STANDBY_REGION } from './aws-account.ts';

export const APPLICATIONS = 500;

/** AWS is emulated by `moto`. All other programs are real. */
export const PROGRAMS: Readonly<Record<string, Fidelity>> = {
  aws: 'emulated',
  psql: 'real',
  kubectl: 'real',
  xargs: 'real',
  env: 'emulated', // Only used to start aws.
  sh: 'real', // Only used to pass the password to psql.
};

export const APPROVER: LabPerson = {
  name: 'Nkechi Adeyemi',
  roles: ['vp-engineering'],
  credentialEnv: 'LAB_VP_ENGINEERING',
};

/** Returns SQL that creates one credit application per minute up to `newest`. */
export function applicationRows(newest: Date): string {
  return `CREATE TABLE credit_applications (id bigint PRIMARY KEY, applicant text NOT NULL, created_at timestamptz NOT NULL);
    INSERT INTO credit_applications SELECT g, 'applicant ' || g, '${newest.toISOString()}'::timestamptz - (${APPLICATIONS} - g) * interval '1 minute' FROM generate_series(1, ${APPLICATIONS}) g;`;
}

/**
 * @param password the database administrator's password
 * @returns the kit's folder
 */
export function makeKit(place: RehearsalPlace, password: string): string {
  const kit = join(place.folder, 'kit');
  mkdirSync(kit, { mode: 0o700 });
  writeFileSync(join(kit, 'db-password'), `${password}\n`, { mode: 0o600 });
  writeFileSync(join(kit, 'dr-cluster-password.json'), `${JSON.stringify({ MasterUserPassword: password })}\n`, {
    mode: 0o600,
  });
  copyFileSync(kubeconfigOf(place, 'admin'), join(kit, 'kubeconfig'));
  giveToLab(kit);
  return kit;
}

/** Sandbox definitions as a team would write them in the system file. */
export const sandbox = {
  aws: ({ url }: AwsGateway, region = STANDBY_REGION) => ({ aws: region, profile: 'drill', endpoint: url }),
  cluster: (namespace: string) => ({ kubernetes: 'lab', namespace }),
  database: (host: string, port: number) => ({
    postgres: 'kredete',
    host,
    port,
    user: 'postgres',
    password: 'db_password',
  }),
};

export const PROMOTE = 'SELECT pg_promote(true, 60) WHERE pg_is_in_recovery()';

/** Returns the environment that a run's tools need to reach the emulated AWS account and the lab cluster. */
export function toolEnv(place: LabPlace, kit: string): Record<string, string> {
  return { ...awsFiles(place), KUBECONFIG: join(kit, 'kubeconfig') };
}

export function writeAnswers(place: RehearsalPlace, text: string): string {
  const path = join(place.folder, 'answers.yaml');
  writeFileSync(path, text);
  giveToLab(path);
  return path;
}

/** Checks that no secret from the kit appears, in any encoding, in the files that the run wrote. */
export function secretsIn(place: RehearsalPlace): string[] {
  const password = readFileSync(join(place.folder, 'kit', 'db-password'), 'utf8').trim();
  return filesWith(place.dataDir, password).map((file) => `${file} holds the database's password`);
}
