/** Facts about the organisation that a scenario can refer to, such as `{{system}}`. */
import { z } from 'zod';

/** Facts that the user can enter. All others are measured or recorded and cannot be entered. */
export const AskedFact = z.enum([
  'organisation',
  'system',
  'administrator',
  'region',
  'supplier',
  'insurer',
  'lost',
  'affected',
]);
export type AskedFact = z.infer<typeof AskedFact>;

export const FactName = z.enum([
  ...AskedFact.options,
  'systems',
  'copy_age',
  'restore_time',
  'recovery_target',
  'loss_target',
  'backup_place',
  'key',
  'key_holders',
  'key_holder',
  'key_quorum',
  'only_person',
  'only_done',
  'open_items',
]);
export type FactName = z.infer<typeof FactName>;

/** Each label is a noun phrase that is used in sentences and as a field label. */
export const FACT_LABELS: Readonly<Record<FactName, string>> = {
  organisation: 'your organisation’s name',
  system: 'your main system',
  administrator: 'your administrator',
  region: 'your region or data centre',
  supplier: 'your most important IT supplier',
  insurer: 'your insurer',
  lost: 'the lost item',
  affected: 'the systems that need the lost item',
  systems: 'your systems',
  copy_age: 'the age of the latest verified backup',
  restore_time: 'the measured recovery time',
  recovery_target: 'the recovery time objective (RTO)',
  loss_target: 'the recovery point objective (RPO)',
  backup_place: 'the backup location',
  key: 'the recovery key',
  key_holders: 'the key custodians',
  key_holder: 'one key custodian',
  key_quorum: 'the number of key shares required',
  only_person: 'the only person who has done a task',
  only_done: 'the task that only that person has done',
  open_items: 'the open action items',
};

/** Unknown facts are absent. */
export const Facts = z.partialRecord(FactName, z.string());
export type Facts = z.infer<typeof Facts>;

export const GivenFacts = z.partialRecord(AskedFact, z.string().trim().max(200));
export type GivenFacts = z.infer<typeof GivenFacts>;
