/** Parts that appear both in the plan's overview and in the section of a system. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import type { SystemRow } from '../../../contract/home.ts';
import { roundedDuration } from '../../../contract/outage-words.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { formatRecoveryTime, isWithinRto, describeLinkCondition } from '../../../contract/recovery-time.ts';
import { capitalize, formatDuration } from '../../../contract/wording.ts';
import { renderTable } from '../../base/document/render-part.ts';
import type { PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlannedKey, PlannedKeyVersion, PlannedShare } from './plan-keys.ts';
import type { PlanKit } from './plan-kit.ts';

/** The sections before those of the systems, in order. */
export const OVERVIEW = {
  scope: 'Scope',
  objectives: 'RTO and RPO',
  contacts: 'Contacts',
  order: 'Recovery order',
  keys: 'Recovery kit and key shares',
  gaps: 'Known gaps',
  prepare: 'Prepare to recover without Blackstart',
} as const;

/** The section after those of the systems. */
export const LAST_SECTION = 'Clean up';

export const sectionNumber = (name: keyof typeof OVERVIEW): number => Object.keys(OVERVIEW).indexOf(name) + 1;

export const sectionOfSystem = ({ systems }: PlanFacts, system: string): number =>
  Object.keys(OVERVIEW).length + 1 + systems.findIndex(({ id }) => id === system);

export const titleOf = ({ systems }: PlanFacts, system: string): string =>
  systems.find(({ id }) => id === system)?.title ?? system;

export const listKitFiles = ({ kit }: PlanFacts, system: string, secret: string): string[] => [
  ...new Set(kit?.secrets.flatMap((one) => (one.system === system && one.name === secret ? one.file : []))),
];

/** The steps of every system read from the kit, so they all need the key that opens it. */
export const listKeysOf = ({ secrets }: PlannedSystem, { keys, kit }: PlanFacts): PlannedKey[] =>
  keys.filter(({ key }) => key === kit?.key || secrets.some(({ escrowed }) => escrowed.includes(key)));

export const formatObjective = (seconds: number | null | undefined): string =>
  seconds == null ? 'Not set' : formatDuration(seconds);

export function describeRecoveryTime(row: SystemRow | undefined): string {
  const time = row?.recovery_time ?? null;
  if (time === null) return 'Not measured';
  const isWithin = isWithinRto(time);
  const condition = time.transfer?.speed === null ? describeLinkCondition(time) : '';
  const verdict = isWithin === null ? '' : isWithin ? ` Within the RTO${condition}.` : ' Exceeds the RTO.';
  return `${formatRecoveryTime(time)}.${verdict}`;
}

export function describeDataLoss(row: SystemRow | undefined): string {
  if (row?.lost_s == null)
    return row?.prerequisites.backups.state === 'ok' ? 'Not measured' : 'Unknown: no verified backup';
  const verdict = row.rpo_s === null ? '' : row.lost_s > row.rpo_s ? ' Exceeds the RPO.' : ' Within the RPO.';
  return `${roundedDuration(row.lost_s)}.${verdict}`;
}

export function describeKit(kit: PlanKit | null): string {
  if (kit === null) return 'No kit had been packed when this plan was created.';
  const place = kit.place === null ? 'Its location is not recorded.' : `Location: ${kit.place.replace(/\.$/u, '')}.`;
  return `Use kit ${kit.number} of ${kit.signed_at.slice(0, 10)}, or a later one. ${place}`;
}

export function describeQuorum({ threshold, total, isInKms }: PlannedKeyVersion): string {
  if (isInKms) return 'held by a KMS, without shares';
  return total === 1 ? 'one sealed copy' : `any ${threshold} of ${total} shares`;
}

const UNUSABLE: Readonly<Record<NonNullable<PlannedShare['unusable']>, string>> = {
  lost: 'Do not use: lost',
  revoked: 'Do not use: the custodian was revoked',
  failed: 'Do not use: failed its last verification',
};

function shareRow({ slot, custodian, deputy, place, unusable }: PlannedShare): (string | Element)[] {
  const holder = `${custodian ?? 'Not recorded'}${deputy === null ? '' : ` (deputy: ${deputy})`}`;
  return [capitalize(slot), holder, unusable === null ? (place ?? 'Not recorded') : h('b', UNUSABLE[unusable])];
}

export function renderKey({ key, title, versions }: PlannedKey): Element[] {
  return versions.flatMap((one) => {
    const older = one.until === null ? '' : `, replaced on ${one.until}; use it only if the later one fails`;
    const version = versions.length === 1 && one.version === 1 ? '' : `, version ${one.version}${older}`;
    return [
      h('p.lead', [h('b', title), ` (key ${key}${version}): ${describeQuorum(one)}.`]),
      ...(one.shares.length === 0 ? [] : [renderTable(['Share', 'Custodian', 'Location'], one.shares.map(shareRow))]),
    ];
  });
}

export const renderGap = ({ text, fix }: PlanGap): Element =>
  h('div.gap', [h('p', [h('b', 'Gap: '), text]), h('p', [h('b', 'Fix: '), fix])]);
