/** Adds to the findings what the paper itself lacks, such as a kit, a contact or a command. No side effects. */
import type { SystemRow } from '../../../contract/home.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatRecoveryTime, isComplete, isWithinRto } from '../../../contract/recovery-time.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { formatDuration, joinWithAnd, pluralize } from '../../../contract/wording.ts';
import { isOnLaptop } from './plan-backups.ts';
import type { PlannedSecret, PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import { withoutLaptopPaths } from './safe-text.ts';
import { isBackupInKit, listKeysOf, listKitFiles } from './shared-parts.ts';
import { viewFindings, withTitles } from './plan-findings.ts';

type OwnGap = Omit<PlanGap, 'systems'>;

const SEE_KEY_STATUS = 'For the next step, run: blackstart keys status';

const gapIf = (isThere: boolean, code: PlanGap['code'], text: string, fix: string): OwnGap[] =>
  isThere ? [{ code, text, fix }] : [];

function listSharedGaps(facts: PlanFacts): OwnGap[] {
  const { systems, invalidRunbooks } = facts;
  return [
    ...gapIf(
      systems.length === 0,
      'no-systems',
      'No systems have been added, so this plan cannot recover anything.',
      'Add a system, then create the plan again.',
    ),
    ...gapIf(
      invalidRunbooks > 0,
      'runbook',
      `This plan leaves out ${pluralize(invalidRunbooks, 'runbook that has', 'runbooks that have')} errors.`,
      'To list the errors, run: blackstart runbook list',
    ),
    ...listKitGaps(facts),
  ];
}

function listKitGaps(facts: PlanFacts): OwnGap[] {
  const { kit } = facts;
  if (kit === null) {
    const text = 'No recovery kit has been packed. A recovery without this laptop needs one.';
    return [{ code: 'kit', text, fix: 'Pack a recovery kit on a USB drive, and store it away from this laptop.' }];
  }
  // This change names the files of the secrets.
  const changes = kit.changes.map(({ kind, text }) =>
    kind === 'credentials' ? 'a stored secret changed' : withTitles(text, facts),
  );
  return [
    ...gapIf(
      kit.lacksKeyShares,
      'kit',
      `No key shares open kit ${kit.number}, so it cannot be decrypted without this laptop.`,
      'Print key shares, then pack the kit again. To print them, run: blackstart keys create --snapshot-key',
    ),
    ...gapIf(
      kit.missing.length > 0,
      'kit',
      `Kit ${kit.number} was packed without ${kit.missing.map((one) => withTitles(one, facts)).join(', ')}.`,
      'Pack it again, and fix what the result lists.',
    ),
    ...gapIf(kit.scripts.length === 0, 'kit', `Kit ${kit.number} has no recovery scripts.`, 'Pack it again.'),
    ...gapIf(changes.length > 0, 'kit', `Kit ${kit.number} is out of date: ${changes.join('; ')}.`, 'Pack it again.'),
    ...gapIf(
      kit.place === null,
      'kit',
      'The location of the recovery kit is not recorded.',
      'Pack the kit again, and enter where it is stored.',
    ),
  ];
}

function listKeyGaps(facts: PlanFacts): PlanGap[] {
  const { keys, keyProblems, keyWarnings, systems } = facts;
  const usersOf = (key: string): string[] =>
    systems.filter((system) => listKeysOf(system, facts).some((one) => one.key === key)).map(({ id }) => id);
  const ofKeys = keys.flatMap(({ key, title, versions }) => {
    const problems = keyProblems.filter((one) => one.key === key).map(({ text }) => text);
    const lacks = versions.some(
      ({ isInKms, shares, total }) =>
        !isInKms &&
        (shares.length < total ||
          shares.some(({ custodian, place, unusable }) => unusable === null && (custodian === null || place === null))),
    );
    return [
      ...gapIf(problems.length > 0, 'key', `${title}: ${problems.join(' ')}`, SEE_KEY_STATUS),
      ...gapIf(
        lacks,
        'key',
        `${title}: the custodian or the location of a share is not recorded.`,
        'Record them on the Keys screen, or with: blackstart keys custodian set',
      ),
    ].map((gap) => ({ ...gap, systems: usersOf(key) }));
  });
  const ofWarnings = keyWarnings
    .filter(({ same_as }) => same_as === undefined)
    .filter(({ kind, keys: ids }) => kind !== 'unproven' || !keyProblems.some(({ key }) => ids.includes(key)))
    .map(({ kind, systems: ids, words }): PlanGap => {
      const fix = kind === 'unproven' ? SEE_KEY_STATUS : 'Keep the key or its shares in more than one place.';
      return { code: 'key', systems: ids, text: words, fix };
    });
  return [...ofWarnings, ...ofKeys];
}

const nounOf = ({ name }: PlannedSecret): string => (name === SNAPSHOT_KEY ? 'the snapshot key' : `secret ${name}`);

function listLocationGaps({ id, title, backups, secrets }: PlannedSystem, facts: PlanFacts): OwnGap[] {
  const isReported = facts.rows.get(id)?.findings.some(({ code }) => code === 'backups-on-laptop') === true;
  const unplaced = backups.filter(
    ({ name, addresses }) =>
      !isBackupInKit(facts, id, name) &&
      addresses.every((one) => one.at === null || (isOnLaptop(one, facts.laptop) && !isReported)),
  );
  const unknown = secrets.filter(
    ({ name, escrowed, kept }) => escrowed.length + kept.length + listKitFiles(facts, id, name).length === 0,
  );
  const needsBackup = facts.rows.get(id)?.prerequisites.backups.state !== 'not-needed';
  return [
    ...gapIf(
      needsBackup && backups.length === 0,
      'backup',
      `No backup of ${title} is recorded.`,
      'Add its backups to the system.',
    ),
    ...gapIf(
      unplaced.length > 0,
      'backup',
      `No location outside this laptop is recorded for backup ${joinWithAnd(unplaced.map(({ name }) => name))} of ${title}.`,
      'Enter its location in the system’s settings or its runbook, or include the latest backups in the kit.',
    ),
    ...gapIf(
      unknown.length > 0,
      'key',
      `No location outside this laptop is recorded for ${joinWithAnd(unknown.map(nounOf))} of ${title}. If this laptop is lost, recovery may not be possible.`,
      unknown.some(({ name }) => name === SNAPSHOT_KEY)
        ? 'Print key shares, then pack a kit. To print them, run: blackstart keys create --snapshot-key'
        : 'Pack a kit that has it, create key shares, or record on the system’s page where it is stored.',
    ),
  ];
}

function listObjectiveGaps({ title }: PlannedSystem, row: SystemRow): OwnGap[] {
  const { recovery_time: time, main_runbook: runbook, findings } = row;
  const unset = [row.rto_s === null ? 'RTO' : [], row.rpo_s === null ? 'RPO' : []].flat();
  return [
    ...gapIf(
      (time === null || !isComplete(time)) &&
        row.plan_only === undefined &&
        findings.every(({ code }) => code !== 'not-rehearsed'),
      'not-rehearsed',
      `The recovery of ${title} has never been rehearsed${time === null ? '' : ' in full'}, so its recovery time is unknown.`,
      `To rehearse it, run: blackstart rehearse ${runbook}`,
    ),
    ...gapIf(
      time !== null && isWithinRto(time) === false,
      'objective',
      `${title} misses its RTO of ${formatDuration(row.rto_s ?? 0)}: ${formatRecoveryTime(time)}.`,
      'Shorten the recovery, or agree on a longer RTO.',
    ),
    ...gapIf(
      unset.length > 0,
      'objective',
      `${title} has no ${unset.join(' or ')}.`,
      'Set it in the system’s settings.',
    ),
  ];
}

function listStepGaps(system: PlannedSystem): OwnGap[] {
  const { title, stepsWithSecrets, stepsWithLaptopFiles } = system;
  const name = (steps: readonly string[]): string => joinWithAnd([...new Set(steps)].map((step) => `“${step}”`));
  return [
    ...gapIf(
      stepsWithSecrets.length > 0,
      'steps',
      `The runbook of ${title} contains a password or token in ${name(stepsWithSecrets)}. The kit has it unencrypted.`,
      'Declare it as a secret of the runbook, and pack the kit again.',
    ),
    ...gapIf(
      stepsWithLaptopFiles.length > 0,
      'steps',
      `${title} needs a file on this laptop for ${name(stepsWithLaptopFiles)}. That file is lost with the laptop.`,
      'Move the file next to the runbook, refer to it through runbook_dir, and pack the kit again.',
    ),
  ];
}

function listSystemGaps(system: PlannedSystem, facts: PlanFacts): OwnGap[] {
  const { id, title, audiences, dependsOn } = system;
  const row = facts.rows.get(id);
  const unreachable = audiences.filter(({ lacksPeople }) => lacksPeople).map((one) => one.title);
  const faults = [...new Set(audiences.flatMap(({ fault }) => fault ?? []))];
  const outside = dependsOn.filter((other) => !facts.systems.some((one) => one.id === other));
  const canReach = audiences.some(
    ({ people, addresses }) =>
      addresses.length > 0 || people.some(({ phone, sms, email }) => (phone ?? sms ?? email) !== null),
  );
  return [
    ...facts.alteredRunbooks
      .filter((runbook) => runbook.system === id)
      .map((runbook): OwnGap => {
        const text = `Runbook “${runbook.title}” was changed after it was signed, so its steps may not be trustworthy.`;
        return { code: 'runbook', text, fix: 'Review the change, and sign the runbook again.' };
      }),
    ...listStepGaps(system),
    ...listLocationGaps(system, facts),
    ...(row === undefined ? [] : listObjectiveGaps(system, row)),
    ...gapIf(
      outside.length > 0,
      'runbook',
      `${title} depends on ${joinWithAnd(outside)}, which this plan does not cover.`,
      'Add the missing system, or remove the dependency.',
    ),
    ...gapIf(
      faults.length > 0,
      'contacts',
      `The contacts of ${title} may be incomplete. ${faults.join(' ')}`,
      'Fix the file, then create the plan again.',
    ),
    ...gapIf(
      !canReach || unreachable.length > 0,
      'contacts',
      canReach
        ? `The contact list for ${joinWithAnd(unreachable)} of ${title} is empty or cannot be read.`
        : `No phone number or address is recorded for ${title}.`,
      'Add a contact in the system’s settings.',
    ),
  ];
}

export function listGaps(facts: PlanFacts): PlanGap[] {
  const gaps: PlanGap[] = [
    ...listSharedGaps(facts).map((gap) => ({ ...gap, systems: [] })),
    ...viewFindings(facts).gaps,
    ...listKeyGaps(facts),
    ...facts.systems.flatMap((system) =>
      listSystemGaps(system, facts).map((gap) => ({ ...gap, systems: [system.id] })),
    ),
  ];
  return gaps.map((gap) => ({ ...gap, text: withoutLaptopPaths(gap.text, facts.laptop.folders) }));
}
