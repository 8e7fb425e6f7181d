/** Lists what is known to stand in the way of a recovery, each with its fix. No side effects. */
import type { SystemRow } from '../../../contract/home.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatRecoveryTime, isComplete, isWithinRto } from '../../../contract/recovery-time.ts';
import { combineSinglePoints } from '../../../contract/single-points.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { formatDuration, joinWithAnd, pluralize, toSentence } from '../../../contract/wording.ts';
import { isOnLaptop } from './plan-backups.ts';
import type { PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import { withoutLaptopPaths } from './safe-text.ts';

type Finding = Omit<PlanGap, 'systems'>;

const gapIf = (isThere: boolean, code: PlanGap['code'], text: string, fix: string): Finding[] =>
  isThere ? [{ code, text, fix }] : [];

function listSharedGaps({ systems, kit, invalidRunbooks }: PlanFacts): Finding[] {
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
    ...gapIf(
      kit === null,
      'kit',
      'There is no recovery kit. The snapshots, runbooks and stored credentials are lost with this laptop.',
      'Pack a recovery kit on a USB drive, and store it away from this laptop.',
    ),
    ...gapIf(
      kit?.place === null,
      'kit',
      'The location of the recovery kit is not recorded.',
      'Pack the kit again, and enter where it is stored.',
    ),
  ];
}

function listKeyGaps({ keys, keyViews, keyWarnings, systems }: PlanFacts): PlanGap[] {
  const usersOf = (key: string): string[] =>
    systems.filter(({ secrets }) => secrets.some(({ escrowed }) => escrowed.includes(key))).map(({ id }) => id);
  const ofKeys = keys.flatMap(({ key, title, versions }) => {
    const view = keyViews.find((one) => one.key === key);
    const lacks = versions.some(
      ({ isInKms, shares, total }) =>
        !isInKms &&
        (shares.length < total ||
          shares.some(({ custodian, place, unusable }) => unusable === null && (custodian === null || place === null))),
    );
    return [
      ...gapIf(
        view !== undefined && view.state !== 'good',
        'key',
        `${title}: ${toSentence(view?.why ?? '')}`,
        'For the next step, run: blackstart keys status',
      ),
      ...gapIf(
        lacks,
        'key',
        `${title}: the custodian or the location of a share is not recorded.`,
        'Record them on the Keys screen, or with: blackstart keys custodian set',
      ),
    ].map((gap) => ({ ...gap, systems: usersOf(key) }));
  });
  const ofWarnings = keyWarnings
    .filter(({ same_as, kind }) => same_as === undefined && kind !== 'unproven')
    .map(({ systems: ids, words }): PlanGap => {
      return { code: 'key', systems: ids, text: words, fix: 'Keep the key or its shares in more than one place.' };
    });
  return [...ofWarnings, ...ofKeys];
}

function listLocationGaps({ id, title, backups, secrets }: PlannedSystem, facts: PlanFacts): Finding[] {
  const isReported = (code: string): boolean =>
    facts.rows.get(id)?.single_points.some((point) => point.code === code) === true;
  const unplaced = backups.filter(({ addresses }) =>
    addresses.every((one) => one.at === null || (isOnLaptop(one, facts.laptop) && !isReported('backups-on-laptop'))),
  );
  const unknown = secrets.filter(
    ({ escrowed, kept, isForKit }) =>
      escrowed.length + kept.length === 0 && (!isForKit || facts.kit === null) && !isReported('key-on-laptop'),
  );
  return [
    ...gapIf(backups.length === 0, 'backup', `No backup of ${title} is recorded.`, 'Add its backups to the system.'),
    ...gapIf(
      unplaced.length > 0,
      'backup',
      `No location outside this laptop is recorded for backup ${joinWithAnd(unplaced.map(({ name }) => name))} of ${title}.`,
      'Enter the location of the backup in the system file or the runbook.',
    ),
    ...unknown.map(({ name }): Finding => {
      const what = name === SNAPSHOT_KEY ? 'the snapshot key' : `secret ${name}`;
      const text = `No location outside this laptop is recorded for ${what} of ${title}.`;
      return { code: 'key', text, fix: 'Create key shares, or record on the system’s page where it is stored.' };
    }),
  ];
}

function listResultGaps({ title }: PlannedSystem, row: SystemRow): Finding[] {
  const { verdict, recovery_time: time, main_runbook: runbook } = row;
  const unset = [row.rto_s === null ? 'RTO' : [], row.rpo_s === null ? 'RPO' : []].flat();
  const isUnrehearsed = time === null || !isComplete(time);
  return [
    ...gapIf(
      verdict !== 'ready' && !(verdict === 'not-rehearsed' && isUnrehearsed),
      'status',
      `${title}: ${row.answer}. ${row.because}`,
      `${row.fix?.title ?? `Recover ${title}`}.`,
    ),
    ...gapIf(
      isUnrehearsed,
      'not-rehearsed',
      `The recovery of ${title} has never been rehearsed${time === null ? '' : ' in full'}, so its recovery time is unknown.`,
      verdict === 'not-rehearsed' && row.fix?.action !== 'rehearse'
        ? `${row.fix?.title ?? ''}.`
        : `To rehearse it, run: blackstart rehearse ${runbook}`,
    ),
    ...gapIf(
      time !== null && isWithinRto(time) === false,
      'objective',
      `${title} misses its RTO of ${formatDuration(row.rto_s ?? 0)}: ${formatRecoveryTime(time)}.`,
      'Shorten the recovery, or agree on a longer RTO.',
    ),
    ...gapIf(unset.length > 0, 'objective', `${title} has no ${unset.join(' or ')}.`, 'Set it on the system’s page.'),
  ];
}

function listSystemGaps(system: PlannedSystem, facts: PlanFacts): Finding[] {
  const { id, title, audiences, dependsOn } = system;
  const row = facts.rows.get(id);
  const unreachable = audiences.filter(({ lacksPeople }) => lacksPeople).map((one) => one.title);
  const outside = dependsOn.filter((other) => !facts.systems.some((one) => one.id === other));
  const canReach = audiences.some(
    ({ people, addresses }) =>
      addresses.length > 0 || people.some(({ phone, sms, email }) => (phone ?? sms ?? email) !== null),
  );
  return [
    ...facts.alteredRunbooks
      .filter((runbook) => runbook.system === id)
      .map((runbook): Finding => {
        const text = `Runbook “${runbook.title}” was changed after it was signed, so its steps may not be trustworthy.`;
        return { code: 'runbook', text, fix: 'Review the change, and sign the runbook again.' };
      }),
    ...gapIf(
      system.stepsProblem !== null,
      'steps',
      `The steps of ${title} could not be generated. ${system.stepsProblem ?? ''}`,
      'Fix the cause, then create the plan again.',
    ),
    ...listLocationGaps(system, facts),
    ...(row === undefined ? [] : listResultGaps(system, row)),
    ...gapIf(
      outside.length > 0,
      'runbook',
      `${title} depends on ${joinWithAnd(outside)}, which this plan does not cover.`,
      'Add the missing system, or remove the dependency.',
    ),
    ...gapIf(
      !canReach || unreachable.length > 0,
      'contacts',
      canReach
        ? `The contact list for ${joinWithAnd(unreachable)} of ${title} is empty or cannot be read.`
        : `No phone number or address is recorded for ${title}.`,
      'Add a contact on the system’s page.',
    ),
  ];
}

/** What makes a recovery impossible comes first. */
export function listGaps(facts: PlanFacts): PlanGap[] {
  const gaps: PlanGap[] = [
    ...listSharedGaps(facts).map((gap) => ({ ...gap, systems: [] })),
    ...combineSinglePoints([...facts.rows.values()]).map(({ systems, text, fix }) => {
      return { code: 'single-point', systems, text, fix } as const;
    }),
    ...listKeyGaps(facts),
    ...facts.systems.flatMap((system) =>
      listSystemGaps(system, facts).map((gap) => ({ ...gap, systems: [system.id] })),
    ),
  ];
  return gaps.map((gap) => ({ ...gap, text: withoutLaptopPaths(gap.text, facts.laptop.folders) }));
}
