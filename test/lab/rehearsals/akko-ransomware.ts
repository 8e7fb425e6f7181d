/**
 * Drill 3: akko-admin is compromised. Evidence is preserved before the attacker's resources are removed, and Drill 1
 * restores the dropped table.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesWith } from '../../support/secret-traces.ts';
import { DASHBOARDS, dropDashboards, dump, endAkko, sql, startAkko, startSuperset, akkoOf } from '../akko/akko.ts';
import {
  AUDIT_BUCKET,
  breakIn,
  identityIn,
  leftInCluster,
  newSecond,
  receiptsIn,
  SUSPECT,
} from '../akko/compromise.ts';
import { putRepositoryInKit } from '../akko/repository.ts';
import { akkoSandbox } from '../akko/sandbox.ts';
import { ticked, typed, writeAnswers, type Answers } from '../answers.ts';
import { giveToLab } from '../lab-account.ts';
import type { Rehearsal, RehearsalPlace } from '../rehearsal.ts';
import { removeBucket } from '../s3/client.ts';
import { keycloakState } from '../units/akko-services.ts';

export const rehearsal: Rehearsal = {
  runbook: 'akko-ransomware',
  units: ['kubelet', 's3', 'akko-services'],
  programs: {
    kubectl: 'real',
    jq: 'real',
    install: 'real',
    tee: 'real',
    find: 'real',
    sed: 'real',
    sha256sum: 'real',
    cp: 'real',
    awk: 'real',
    xargs: 'real',
    curl: 'stand-in', // curl is real, but Keycloak and the logs layer are stand-ins.
    bash: 'stand-in', // bash is real, but the script is a lab version.
  },
  people: [
    { name: 'Selma', roles: ['security-lead'], credentialEnv: 'SELMA' },
    { name: 'Ines', roles: ['incident-lead'], credentialEnv: 'INES' },
    { name: 'Dora', roles: ['dba'], credentialEnv: 'DORA' },
  ],
  async prepare(place) {
    const akko = await startAkko(place, { '/receipts': receiptsIn(place) });
    await putRepositoryInKit(akko);
    identityIn(akko);
    await startSuperset(akko);
    const lastGood = await dump(akko, 'superset_metadata');
    const compromisedSince = await newSecond();
    await breakIn(akko);
    const outageAt = dropDashboards(akko);
    return {
      system: akkoSandbox(place),
      outageAt,
      params: { compromised_since: compromisedSince, last_good: lastGood },
      answers: compromiseAnswers(place, 'database'),
    };
  },
  check: async (place) => [...state(place), ...secretsIn(place)],
  async finish(place) {
    await endAkko(place);
    await removeBucket(AUDIT_BUCKET);
  },
};

/** @param more answers for the runbook that this recovery calls */
export function compromiseAnswers(place: RehearsalPlace, damage: string, more: Answers = {}): string {
  const record = join(place.folder, 'adr.txt');
  writeFileSync(record, 'Decision record of the lab.\n');
  giveToLab(record);
  return writeAnswers(place, {
    decisions: { 'choose-damage': damage, ...more.decisions },
    confirmations: {
      ...more.confirmations,
      'call-security': { note: 'Both are on the phone.' },
      'tell-compliance': { note: 'Told by phone.' },
      'tell-rebuilt': { note: 'Told by phone.' },
      'review-suspects': { note: 'Read aloud by two people.', checklist: ticked(4) },
      'restore-database/tell-users': { note: 'Told by phone.' },
      'restore-database/tell-restored': { note: 'Told by phone.' },
      'restore-database/note-number': { note: 'In the drill log.', checklist: ticked(3) },
      'file-adr': { note: 'Stands for the decision record.', evidence: [record], checklist: ticked(4) },
    },
    approvals: {
      ...more.approvals,
      'rotate-secrets': [{ by: 'Ines', credential_env: 'INES' }],
      'evidence-sealed': [{ by: 'Selma', credential_env: 'SELMA' }],
      eradicate: [
        { by: 'Selma', credential_env: 'SELMA' },
        { by: 'Ines', credential_env: 'INES' },
      ],
      'restore-database/recreate-database': [{ by: 'Dora', credential_env: 'DORA' }],
    },
    point_of_no_return: {
      ...more.point_of_no_return,
      ...typed('rotate-secrets', 'eradicate', 'restore-database/recreate-database'),
    },
  });
}

function state(place: RehearsalPlace): string[] {
  const user = keycloakState(place).users.find(({ username }) => username === SUSPECT);
  const rows = sql(akkoOf(place), 'SELECT count(*) FROM dashboards', 'superset_metadata');
  return [
    ...leftInCluster(place).map((name) => `${name} of the attacker is still there`),
    ...(user?.enabled === false && user.sessions === 0 ? [] : ['the identity can still act']),
    ...(rows === String(DASHBOARDS) ? [] : [`${rows} dashboards are back, not ${DASHBOARDS}`]),
  ];
}

/**
 * Checks that the administrator's password does not appear, in any encoding, in the files that the run wrote. The kit
 * in the data folder is excluded.
 */
function secretsIn(place: RehearsalPlace): string[] {
  const { password } = keycloakState(place).administrator;
  return filesWith(place.dataDir, password)
    .filter((file) => !file.startsWith(akkoOf(place).kit))
    .map((file) => `${file} holds Keycloak's password`);
}
