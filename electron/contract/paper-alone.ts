/**
 * Reports whether all recovery keys are available with only this laptop and the printed shares, and finds single points
 * of failure.
 */
import { z } from 'zod';
import { SinglePointCode } from './single-points.ts';

/**
 * Where a secret is kept. `system` is one of this laptop's systems or any other service, such as a password manager.
 */
export const Keeper = z.object({
  kind: z.enum(['system', 'person', 'place']),
  name: z.string().trim().min(1).max(200),
});
export type Keeper = z.infer<typeof Keeper>;

export const PaperWarning = z.object({
  /**
   * - `circle`: the recovery needs a secret that is only available after that same recovery.
   * - `out-of-reach`: the secret is only available from something that cannot be recovered.
   * - `unproven`: the secret is only available from printed shares that have not been verified.
   */
  kind: z.enum(['circle', 'out-of-reach', 'unproven', 'single-person', 'single-place']),
  /** The systems whose recovery is blocked. Empty for a key that no system uses. */
  systems: z.array(z.string()),
  keys: z.array(z.string()),
  words: z.string(),
  /** The single point of failure that says the same, if the system has it. */
  same_as: SinglePointCode.optional(),
});
export type PaperWarning = z.infer<typeof PaperWarning>;

/** A secret whose location must be entered by the user. `kept` is empty until then. */
export const SecretWhereabouts = z.object({
  system: z.string(),
  secret: z.string(),
  title: z.string(),
  kept: z.array(Keeper),
});
export type SecretWhereabouts = z.infer<typeof SecretWhereabouts>;

/** The system file names the key as a source of the secret, or the key has decrypted the backups that it is for. */
export const EscrowedSecret = z.object({ system: z.string(), secret: z.string(), key: z.string() });
export type EscrowedSecret = z.infer<typeof EscrowedSecret>;

export const PaperAnswer = z.enum(['yes', 'no', 'unknown']);
export type PaperAnswer = z.infer<typeof PaperAnswer>;

export const PaperAlone = z.object({
  /** Only systems that need a secret, or whose backup depends on a service. */
  systems: z.array(z.object({ system: z.string(), answer: PaperAnswer })),
  warnings: z.array(PaperWarning),
  secrets: z.array(SecretWhereabouts),
  escrowed: z.array(EscrowedSecret),
});
export type PaperAlone = z.infer<typeof PaperAlone>;

export const PAPER_ALONE = 'With only this laptop and the printed shares';

export const PAPER_ANSWERS: Readonly<Record<PaperAnswer, string>> = {
  yes: 'all keys are available',
  no: 'recovery is not possible',
  unknown: 'key availability is unknown',
};

export function describeKeepers(kept: readonly Keeper[]): string {
  const words = { system: 'in', person: 'with', place: 'at' };
  return kept.map(({ kind, name }) => `${words[kind]} ${name}`).join(', ');
}

export function onlyOfSystem({ systems, warnings, secrets, escrowed }: PaperAlone, system: string): PaperAlone {
  return {
    systems: systems.filter((one) => one.system === system),
    warnings: warnings.filter((one) => one.systems.includes(system)),
    secrets: secrets.filter((one) => one.system === system),
    escrowed: escrowed.filter((one) => one.system === system),
  };
}
