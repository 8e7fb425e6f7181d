/** The plan's section numbers, and the facts that several sections look up. */
import type { PlannedSystem } from './plan-content.ts';
import type { PlanFacts } from './plan-facts.ts';
import type { PlannedKey, PlannedKeyVersion } from './plan-keys.ts';

/** The sections after the first page, in order. */
export const SECTIONS = {
  scripts: 'Recover from the kit’s drive',
  scope: 'Scope and recovery order',
  objectives: 'RTO and RPO',
  contacts: 'Contacts',
  keys: 'Key shares',
  backups: 'Backups and their keys',
  gaps: 'Known gaps',
} as const;

export const sectionNumber = (name: keyof typeof SECTIONS): number => Object.keys(SECTIONS).indexOf(name) + 1;

export const isBackupInKit = ({ kit }: PlanFacts, system: string, backup: string): boolean =>
  (kit?.backups ?? []).some((one) => one.system === system && one.backup === backup);

export const titleOf = ({ systems }: PlanFacts, system: string): string =>
  systems.find(({ id }) => id === system)?.title ?? system;

export const listKitFiles = ({ kit }: PlanFacts, system: string, secret: string): string[] => [
  ...new Set(kit?.secrets.flatMap((one) => (one.system === system && one.name === secret ? one.file : []))),
];

/** The steps of every system read from the kit, so they all need the key that opens it. */
export const listKeysOf = ({ secrets }: PlannedSystem, { keys, kit }: PlanFacts): PlannedKey[] =>
  keys.filter(({ key }) => key === kit?.key || secrets.some(({ escrowed }) => escrowed.includes(key)));

export function describeQuorum({ threshold, total, isInKms }: PlannedKeyVersion): string {
  if (isInKms) return 'held by a KMS, without shares';
  return total === 1 ? 'one sealed copy' : `any ${threshold} of ${total} shares`;
}
