/** Lists what stands between the key shares and a system's recovery. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild, stageRequestOf } from '../../../contract/step.ts';
import { toSentence } from '../../../contract/wording.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import type { EscrowedKey } from './key-facts.ts';

const REVIEW_KEY: Finding['action'] = { title: 'Review the recovery key', action: 'keys' };

/** Lists the failed verifications of keys about which no system has a finding. */
export function listFailedKeys(escrowed: readonly EscrowedKey[], ofSystems: readonly Finding[]): Finding[] {
  return escrowed.flatMap(({ key, failure }) => {
    const subject = `Key ${key}`;
    const isListed = ofSystems.some((finding) => finding.code === 'escrowed-key' && finding.subject === subject);
    if (failure === null || isListed) return [];
    return createFinding(key, {
      code: 'escrowed-key',
      level: failure.level,
      subject,
      text: toSentence(failure.text),
      systems: [],
      action: REVIEW_KEY,
    });
  });
}

function findReplacedKeys(system: string, runbooks: readonly Runbook[], escrowed: readonly EscrowedKey[]): Finding[] {
  const secrets = runbooks.flatMap(({ front }) => Object.values(front.secrets ?? {}));
  const named = secrets.flatMap((spec) => escrowSourcesOf(spec).map(({ escrow }) => escrow));
  const isOwnBackup = (set: string | null): boolean => runbooks.some(({ front }) => set?.startsWith(`${front.id}/`));
  return escrowed.flatMap(({ key, faults }) =>
    faults
      .filter(({ set }) => named.includes(key) || isOwnBackup(set))
      .map(({ words }) =>
        createFinding(system, {
          code: 'escrowed-key',
          level: 'not-ready',
          prerequisite: 'keys',
          subject: `Key ${key}`,
          text: `Key ${key}: ${toSentence(words)}`,
          action: REVIEW_KEY,
          is_shared: true,
        }),
      ),
  );
}

/** Only a snapshot can be opened without Vault. */
function findUntestableSeal(system: string, runbooks: readonly Runbook[]): Finding[] {
  const steps = runbooks.filter(isRebuild).flatMap((runbook) => runbook.steps);
  const isUnsealed = steps.some(({ block }) => block.at?.verb === 'unseal');
  if (!isUnsealed || steps.some(({ block }) => stageRequestOf(block)?.into === 'vault')) return [];
  const finding = createFinding(system, {
    code: 'escrowed-key',
    level: 'at-risk',
    subject: 'Unseal keys',
    text: 'Vault is restored from its data folder, so no ceremony can test the unseal keys, and a rekey is not noticed. Back up its Raft snapshots.',
    action: actionFor(system, 'open', 'Review the backups of'),
    can_accept: true,
  });
  return [finding];
}

export function listKeyFindings(
  system: string,
  runbooks: readonly Runbook[],
  escrowed: readonly EscrowedKey[],
): Finding[] {
  return [...findReplacedKeys(system, runbooks, escrowed), ...findUntestableSeal(system, runbooks)];
}
