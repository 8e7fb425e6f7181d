/** The items of a `yaml rebuild` block, which lists the steps of a rebuild one per line. */
import { z } from 'zod';
import { RebuildVerb } from './rebuild.ts';
import { Id } from './scalars.ts';

/** The standard steps: those that Blackstart performs, and those that the operator confirms. */
export const StandardStep = z.enum([
  ...RebuildVerb.options,
  'install-programs',
  'install-packages',
  'push-first-images',
  'push-images',
  'prepare-database',
  'operator-database',
  'provider-snapshot',
  'review',
  'fence',
  'overwrite',
  'confirm-data',
  'cutover',
  'hand-over-jobs',
]);
export type StandardStep = z.infer<typeof StandardStep>;

const needs = z.array(Id).optional();

const ListedRestore = z.strictObject({
  title: z.string().min(1).max(200),
  backup: Id,
  on: Id,
  only: z.string().optional(),
  database: z.string().optional(),
  needs,
});
export type ListedRestore = z.infer<typeof ListedRestore>;

export const ListedStep = z.union([StandardStep, z.strictObject({ do: StandardStep, needs }), ListedRestore]);
export type ListedStep = z.infer<typeof ListedStep>;

export const RebuildBlock = z.array(ListedStep).min(1);
