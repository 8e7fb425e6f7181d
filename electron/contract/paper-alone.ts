/** With this laptop and the paper alone: can every key of a recovery be had, and whose loss would stop it? */
import { z } from 'zod';

/** `system`: one of this laptop's, or any other service, such as a password manager. */
export const Keeper = z.object({
  kind: z.enum(['system', 'person', 'place']),
  name: z.string().trim().min(1).max(200),
});
export type Keeper = z.infer<typeof Keeper>;

export const PaperWarning = z.object({
  /**
   * `circle`: what a recovery needs comes only out of that recovery. `out-of-reach`: or out of something that does not come back.
   * `unproven`: or from paper that is not known to give the right key.
   */
  kind: z.enum(['circle', 'out-of-reach', 'unproven', 'single-person', 'single-place']),
  /** Those that it stops; none for a key that no system names. */
  systems: z.array(z.string()),
  keys: z.array(z.string()),
  words: z.string(),
});
export type PaperWarning = z.infer<typeof PaperWarning>;

/** A secret of which only a person can say where it is kept. `kept` is empty until somebody has. */
export const SecretWhereabouts = z.object({
  system: z.string(),
  secret: z.string(),
  title: z.string(),
  kept: z.array(Keeper),
});
export type SecretWhereabouts = z.infer<typeof SecretWhereabouts>;

export const PaperAnswer = z.enum(['yes', 'no', 'unknown']);
export type PaperAnswer = z.infer<typeof PaperAnswer>;

export const PaperAlone = z.object({
  /** Only those that need a secret, or a service for their backup. */
  systems: z.array(z.object({ system: z.string(), answer: PaperAnswer })),
  warnings: z.array(PaperWarning),
  secrets: z.array(SecretWhereabouts),
});
export type PaperAlone = z.infer<typeof PaperAlone>;

export const PAPER_ALONE = 'With this laptop and the paper alone';

export const PAPER_ANSWERS: Readonly<Record<PaperAnswer, string>> = {
  yes: 'every key of its recovery can be had',
  no: 'it does not come back',
  unknown: 'nobody knows yet whether its keys can be had',
};

export function describeKeepers(kept: readonly Keeper[]): string {
  const words = { system: 'in', person: 'with', place: 'at' };
  return kept.map(({ kind, name }) => `${words[kind]} ${name}`).join(', ');
}

export function onlyOfSystem({ systems, warnings, secrets }: PaperAlone, system: string): PaperAlone {
  return {
    systems: systems.filter((one) => one.system === system),
    warnings: warnings.filter((one) => one.systems.includes(system)),
    secrets: secrets.filter((one) => one.system === system),
  };
}
