/**
 * Rehearses a breach: isolate the backend, preserve evidence, revoke the database account and the service account's
 * permissions, restore an earlier dump, and deploy a fixed version. The lab's network does not enforce network
 * policies, so that check is answered manually, with a note that says so.
 */
import { execFileSync } from 'node:child_process';
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunAnswer } from '../../integration/command-line.ts';
import { ticked, typed, writeAnswers } from '../answers.ts';
import { kubectl } from '../kubernetes/cluster.ts';
import { giveToLab } from '../lab-account.ts';
import { ensurePackages } from '../packages.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { REGISTRY } from '../units/registry.ts';
import { NAMESPACE } from './repository.ts';
import {
  deleteUsers,
  dumpVeza,
  endVeza,
  faults,
  putImageInKit,
  sql,
  startVeza,
  USERS,
  vezaOf,
  type Veza,
} from './veza.ts';
import { sandbox } from './sandbox.ts';

const NEW_PASSWORD = 'a-new-password-of-the-lab';

export const breach: Rehearsal = {
  runbook: 'veza-security-incident',
  units: ['cluster-dns', 'registry'],
  programs: { kubectl: 'real', tar: 'real', dd: 'real', jq: 'real', git: 'real', skopeo: 'real' },
  async prepare(place) {
    ensurePackages(['jq']);
    const veza = await startVeza(place);
    const dump = dumpVeza(veza);
    const moment = new Date().toISOString();
    putImageInKit(veza);
    const outageAt = deleteUsers(veza);
    return {
      outageAt,
      params: { damaged_since: moment, named_backup: dump, users_min: String(USERS), operator_network: '127.0.0.1/32' },
      system: sandbox(place),
      answers: writeAnswers(place, {
        decisions: {
          'need-restore': 'yes',
          'restore/choose-source': 'dump',
          'restore/choose-dump': 'named',
          'need-deploy': 'yes',
          'deploy/choose-image': 'kit',
          'longer-than-an-hour': 'no',
        },
        confirmations: confirmations(writeEvidence(veza)),
        point_of_no_return: typed('isolate', 'lock-role', 'take-rights', 'end-isolation', 'restore/start-restore'),
      }),
    };
  },
  check: async (place, run) => [
    ...(await faults(place)),
    ...afterwards(place),
    ...earlyGoodNews(run),
    ...missingEvidence(place),
  ],
  finish: endVeza,
};

/**
 * As in the official image, the application's account is the only superuser. The intruder has created an account and a
 * role binding, and knows the password in the kit.
 */
export const breachOfOnlySuperuser: Rehearsal = {
  ...breach,
  variant: 'only superuser',
  async prepare(place) {
    ensurePackages(['jq']);
    const veza = await startVeza(place);
    sql(
      veza,
      'ALTER ROLE veza_user SUPERUSER; CREATE ROLE intruder LOGIN; GRANT pg_read_all_data TO postgres; ALTER ROLE postgres NOSUPERUSER',
    );
    const inNamespace = (...words: string[]): string => kubectl(place, ['--namespace', NAMESPACE, ...words]);
    inNamespace(
      'create',
      'rolebinding',
      'back-door',
      '--role=veza-backend-api',
      `--serviceaccount=${NAMESPACE}:default`,
    );
    const stringData = { 'database-url': `postgresql://veza_user:${NEW_PASSWORD}@postgres-service/veza_db` };
    inNamespace('patch', 'secret', 'veza-secrets', `--patch=${JSON.stringify({ stringData })}`);
    const override = [{ do: 'override', by: 'Operator of the lab', reason: 'The lab made it.' }];
    return {
      params: {
        pg_admin: 'veza_user',
        damaged_since: new Date().toISOString(),
        users_min: String(USERS),
        operator_network: '127.0.0.1/32',
      },
      system: sandbox(place),
      answers: writeAnswers(place, {
        decisions: { 'need-restore': 'no', 'need-deploy': 'no', 'longer-than-an-hour': 'yes' },
        confirmations: confirmations(writeEvidence(veza)),
        point_of_no_return: typed('isolate', 'lock-role', 'take-rights', 'end-isolation'),
        failures: { 'no-unknown-logins': override, 'no-other-bindings': override, 'password-is-new': override },
      }),
    };
  },
  async check(place, run) {
    const isFound = (word: string): boolean =>
      run.steps.some(({ assertions }) => assertions.some(({ ok, actual }) => !ok && actual.includes(word)));
    return [
      ...(await faults(place)),
      ...earlyGoodNews(run),
      ...['intruder', 'RoleBinding/back-door', 'used before']
        .filter((word) => !isFound(word))
        .map((word) => `the run did not stop at "${word}"`),
    ];
  },
};

/** Checks that "Veza works again" is not announced before the isolation has ended. */
function earlyGoodNews({ steps }: RunAnswer['run']): string[] {
  const opened = Date.parse(String(steps.find(({ id }) => id === 'end-isolation')?.['finished_at']));
  const sent = steps.filter(({ id, state }) => /tell-(?:resolved|customers)$/u.test(id) && state === 'succeeded');
  if (sent.length === 0) return ['nobody heard that Veza works again'];
  return sent.flatMap((step) =>
    Date.parse(String(step['finished_at'])) >= opened ? [] : [`${step.id} said "works again" while Veza was isolated`],
  );
}

function missingEvidence({ dataDir }: RehearsalPlace): string[] {
  const packed = globSync(join(dataDir, '**', 'evidence.tar.gz')).map((file) =>
    execFileSync('tar', ['-xzOf', file], { maxBuffer: 2 ** 28 }),
  );
  return ['ClusterRoleBinding', 'client_addr']
    .filter((word) => !packed.some((bytes) => bytes.includes(word)))
    .map((word) => `the evidence file has no ${word}`);
}

/** Writes new credentials to the kit, and returns a placeholder file for external evidence. */
function writeEvidence({ kit, password }: Veza): string {
  writeFileSync(join(kit, 'new-role.sql'), `ALTER ROLE veza_user LOGIN PASSWORD '${NEW_PASSWORD}';`, { mode: 0o600 });
  writeFileSync(join(kit, 'database-url-new'), `postgresql://veza_user:${NEW_PASSWORD}@postgres-service:5432/veza_db`, {
    mode: 0o600,
  });
  const evidence = join(kit, 'balancer.log');
  writeFileSync(evidence, `lab: no load balancer, no cloud; the old password had ${password.length} characters\n`);
  giveToLab(kit);
  return evidence;
}

function confirmations(evidence: string): Record<string, { note: string; evidence?: string[]; checklist?: boolean[] }> {
  return {
    'is-isolated': {
      note: "Not shown here: the lab's network does not enforce policies. The policy itself stands in the cluster.",
      checklist: ticked(3),
    },
    'other-evidence': { note: 'The lab has one such file.', evidence: [evidence], checklist: ticked(4) },
    scope: { note: 'Somebody deleted users.', checklist: ticked(7) },
    'revoke-others': { note: 'The lab has no other credentials.', checklist: ticked(7) },
    contained: { note: 'As far as the lab goes.' },
    'restore/damage-gone': { note: 'The users are back.' },
    'close-hole': { note: 'The lab has no hole.', checklist: ticked(3) },
    'watch-closely': { note: 'The lab is not watched.', checklist: ticked(5) },
  };
}

/**
 * Checks that the old password no longer works, the isolation is lifted, the permissions match Git, and the fixed
 * version is running.
 */
function afterwards(place: RehearsalPlace): string[] {
  const ask = (...words: string[]): string => kubectl(place, ['--namespace', NAMESPACE, ...words]);
  const url = Buffer.from(
    ask('get', 'secret', 'veza-secrets', '--output=jsonpath={.data.database-url}'),
    'base64',
  ).toString();
  const image = ask(
    'get',
    'pods',
    '--selector=app=veza-backend-api',
    '--output=jsonpath={.items[*].spec.containers[0].image}',
  );
  return [
    ...(url.includes(NEW_PASSWORD) ? [] : ['the Secret holds the old connection string']),
    ...(ask('get', 'networkpolicy', '--output=name') === '' ? [] : ['a policy is still there']),
    ...(ask('get', 'rolebinding', 'veza-backend-api', '--ignore-not-found', '--output=name') === ''
      ? ['the rights did not come back']
      : []),
    ...(image.startsWith(REGISTRY) ? [] : [`the backend runs ${image}`]),
    ...(sql(vezaOf(place), "SELECT rolcanlogin FROM pg_roles WHERE rolname = 'veza_user'") === 't'
      ? []
      : ['the account is still locked']),
  ];
}
