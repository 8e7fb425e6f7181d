/**
 * The `escrow` probe checks the register for a reachable quorum and a current, successful verification. It does not
 * access any shares.
 */
import { KEY_TEST_LEVEL_MEANINGS, KeyTestLevel } from '../../../../contract/recovery-keys.ts';
import type { RecoveryKeyView, KeyVersionView } from '../../../../contract/key-register.ts';
import type { Evidence, ProbeResult } from '../../../../contract/readiness.ts';
import { toSentence, pluralize } from '../../../../contract/wording.ts';
import { quorumSentences, describeAlarm } from '../../../keys/register/quorum-view.ts';
import { warn, fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

const LADDER = KeyTestLevel.options;

export const probeEscrow: ProbeRunner<'escrow'> = async (probe, context) => {
  const view = context.escrow?.(probe.key) ?? null;
  if (view === null)
    return unknown(
      'not-enrolled',
      `Key "${probe.key}" is not escrowed on this laptop. To enroll it, run: blackstart keys enroll`,
      { key: probe.key },
    );
  const current = view.versions.find(({ state }) => state === 'current');
  if (current === undefined)
    return fail(`All versions of key ${probe.key} are retired. Enroll the current key.`, {
      key: probe.key,
    });
  const evidence = evidenceOf(view, current);
  const alarm = view.alarms.find(({ severity }) => severity === 'bad');
  if (alarm !== undefined) return fail(toSentence(describeAlarm(alarm, view)), evidence);
  if (probe.compared === true && view.source?.matched_at == null)
    return unknown(
      'not-compared',
      `Key ${probe.key} has not been compared with the secret manager, so a rotation would go unnoticed. Name the command that prints it: blackstart keys source`,
      evidence,
    );
  const wanted = probe.quorum ?? 1;
  if (current.quorum.unchecked !== undefined) {
    const isEnough = wanted === 1 && probe.level !== 'L4' && probe.level !== 'L5';
    return (isEnough ? warn : fail)(`${quorumSentences(current.quorum)}.`, { ...evidence, level: null });
  }
  if (current.quorum.quorums < wanted)
    return fail(
      `The available custodians form ${pluralize(current.quorum.quorums, 'quorum', 'quorums')}, but the check requires ${wanted}.`,
      evidence,
    );
  return judgeLevel(probe.level ?? 'L3', view, current, evidence);
};

function judgeLevel(
  wanted: KeyTestLevel,
  view: RecoveryKeyView,
  current: KeyVersionView,
  evidence: Evidence,
): ProbeResult {
  const reached = levelOf(view, current);
  if (reached === null || LADDER.indexOf(reached) < LADDER.indexOf(wanted)) {
    return fail(
      `Key ${view.key} is not verified at level ${wanted} (${KEY_TEST_LEVEL_MEANINGS[wanted]}). ${reached === null ? 'It has no valid verification' : `It is only verified that ${KEY_TEST_LEVEL_MEANINGS[reached]}`}.${wanted === 'L4' || wanted === 'L5' ? ' Test it against the oldest and the latest backup.' : ''}`,
      { ...evidence, level: reached },
    );
  }
  const said = { ...evidence, level: reached };
  const warning = view.alarms.find(({ kind }) => kind !== 'never-proven' || wanted === 'L4');
  return warning === undefined
    ? pass(
        `Verified for key ${view.key}: ${KEY_TEST_LEVEL_MEANINGS[reached]}. ${quorumSentences(current.quorum)}.`,
        said,
      )
    : warn(toSentence(describeAlarm(warning, view)), said);
}

/**
 * Returns the highest unexpired verification level. Uses the backup samples if there are any, otherwise the quorum and
 * shares.
 */
function levelOf(view: RecoveryKeyView, { version, quorum, shares, words }: KeyVersionView): KeyTestLevel | null {
  const cells = view.matrix
    .filter((cell) => cell.version === version && cell.state !== 'bad' && cell.state !== 'none')
    .flatMap(({ level }) => level ?? []);
  const best = cells.sort((a, b) => LADDER.indexOf(b) - LADDER.indexOf(a))[0];
  if (best !== undefined && LADDER.indexOf(best) >= LADDER.indexOf('L4')) return best;
  const quorumDue = view.due.find((due) => due.version === version && due.level === 'L3');
  if (words !== null && quorumDue?.overdue !== true) return 'L3';
  if (quorum.verified.length > 0) return 'L1';
  return shares.some(({ seen }) => seen !== null) ? 'L0' : null;
}

function evidenceOf(view: RecoveryKeyView, { version, generation, scheme, quorum, words }: KeyVersionView): Evidence {
  return {
    key: view.key,
    version,
    generation,
    scheme,
    threshold: quorum.threshold,
    total: quorum.total,
    verified: quorum.verified.length,
    reachable: quorum.reachable.length,
    quorums: quorum.quorums,
    ...(words === null ? {} : { words }),
    next_due: view.due[0]?.at ?? null,
    alarms: view.alarms.map(({ kind }) => kind),
  };
}
