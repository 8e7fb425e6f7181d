/**
 * Drill 3 followed by Drill 2, where the backups bring the compromised account and the old secrets into the new
 * cluster.
 */
import { AUDIT_BUCKET, breakIn, identityIn, newSecond, receiptsIn } from '../akko/compromise.ts';
import { OLD_CREDENTIALS_ARE_USELESS } from '../akko/old-credentials.ts';
import { NAMESPACE } from '../akko/akko.ts';
import { akkoSandbox } from '../akko/sandbox.ts';
import { damageReplica } from '../akko/warehouse.ts';
import { akkoEnv, startWhole } from '../akko/whole.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { removeBucket } from '../s3/client.ts';
import { rehearsal as rebuild, rebuildAnswers, serveFront } from './akko-full-cluster.ts';
import { rehearsal as compromise, compromiseAnswers } from './akko-ransomware.ts';

/** Only Drill 2 uses the version, but the operator passes it to Drill 3. */
const VERSION = '2026.04.1';
const VERSION_ARRIVED = `check "the version" "$(kubectl get namespace ${NAMESPACE} --output=jsonpath={.metadata.annotations.version})" ${VERSION}`;

export const rehearsal: Rehearsal = {
  ...rebuild,
  runbook: compromise.runbook,
  variant: 'new cluster',
  units: [...new Set([...rebuild.units, ...compromise.units])],
  programs: { ...rebuild.programs, ...compromise.programs },
  people: compromise.people ?? [],
  async prepare(place) {
    const site = {
      volumes: { '/receipts': receiptsIn(place) },
      tests: [...OLD_CREDENTIALS_ARE_USELESS, VERSION_ARRIVED],
    };
    const { akko, lastGood } = await startWhole(place, site);
    identityIn(akko);
    const since = await newSecond();
    await breakIn(akko);
    await damageReplica();
    serveFront(akko);
    return {
      outageAt: since,
      system: akkoSandbox(place),
      env: akkoEnv(place),
      params: { compromised_since: since, last_good: lastGood, version: VERSION },
      answers: compromiseAnswers(place, 'cluster', rebuildAnswers('rebuild-cluster/')),
    };
  },
  async finish(place) {
    await rebuild.finish?.(place);
    await removeBucket(AUDIT_BUCKET);
  },
};
