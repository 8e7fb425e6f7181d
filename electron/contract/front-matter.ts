/** The YAML front matter of a runbook. */
import { z } from 'zod';
import { VaultSecretName } from './vault.ts';
import { Day, Duration, Id, Name, Period } from './scalars.ts';
import { ExerciseKind } from './vocabulary.ts';

const TargetValues = { rto: Duration.optional(), rpo: Duration.optional() };
export const Targets = z.strictObject({
  ...TargetValues,
  /** Name of the `datetime` capture that holds the timestamp of the latest recovered row. */
  rpo_from: Name.optional(),
  mtd: Duration.optional(),
  data_loss: z.string().optional(),
  availability: z.string().optional(),
  recommended: z.boolean().optional(),
  classes: z.array(z.strictObject({ id: Id, title: z.string(), ...TargetValues })).optional(),
});

const Value = z.string();
const paramCommon = {
  required: z.boolean().optional(),
  default: Value.optional(),
  prompt: z.string().optional(),
  pattern: z.string().max(1024).optional(),
  confirm: z.boolean().optional(),
  /** It is asked for when the first step that uses it is about to run, because an earlier step may reveal it. */
  at_step: z.boolean().optional(),
  /** Shown as a hint, and never used as the value. */
  example: Value.optional(),
  leading_dash: z.boolean().optional(),
  rehearsal: Value.optional(),
  tabletop: Value.optional(),
};
export const Param = z.discriminatedUnion('type', [
  /** `secret` overrides the guess from the name. The value is then hidden, masked and never stored. */
  z.strictObject({ type: z.literal('string'), secret: z.boolean().optional(), ...paramCommon }),
  z.strictObject({ type: z.literal('enum'), values: z.array(z.string()).min(1), ...paramCommon }),
  z.strictObject({
    type: z.literal('int'),
    min: z.int().optional(),
    max: z.int().optional(),
    ...paramCommon,
    default: z.union([z.int(), z.string()]).optional(),
  }),
  z.strictObject({ type: z.literal('bool'), ...paramCommon, default: z.union([z.boolean(), z.string()]).optional() }),
  z.strictObject({
    type: z.literal('datetime'),
    format: z.enum(['rfc3339', 'postgres', 'epoch']).default('rfc3339'),
    ...paramCommon,
  }),
  z.strictObject({ type: z.literal('duration'), ...paramCommon }),
  z.strictObject({
    type: z.literal('file'),
    glob: z.string().optional(),
    pick: z.enum(['newest', 'newest-backup', 'oldest', 'only']).optional(),
    ...paramCommon,
  }),
  z.strictObject({
    type: z.literal('directory'),
    glob: z.string().optional(),
    pick: z.enum(['newest', 'newest-backup', 'oldest', 'only']).optional(),
    ...paramCommon,
  }),
  z.strictObject({ type: z.literal('host'), ...paramCommon }),
  z.strictObject({ type: z.literal('url'), ...paramCommon }),
]);
export type Param = z.infer<typeof Param>;

/** A source for a secret. Sources are tried in order. */
export const SecretSource = z.union([
  z.literal('prompt'),
  z.strictObject({
    escrow: z.string(),
    /** The key is Vault's unseal key, and the value is this secret in the latest snapshot that the key is for. */
    vault: VaultSecretName.strict().optional(),
    needs_alive: z.array(Id).optional(),
  }),
  z.strictObject({
    file: z.string(),
    /** Treats the file as a `.env` file and reads the secret from this variable. */
    variable: z
      .string()
      .regex(/^[A-Za-z_]\w*$/u, 'a variable name may only contain letters, digits and "_"')
      .optional(),
    needs_alive: z.array(Id).optional(),
  }),
  z.strictObject({ env: z.string(), needs_alive: z.array(Id).optional() }),
  z.strictObject({ keychain: z.string(), needs_alive: z.array(Id).optional() }),
]);
export type SecretSource = z.infer<typeof SecretSource>;

export const SecretSpec = z.strictObject({
  sources: z.array(SecretSource).min(1),
  /** `sha256:…` of the correct value. Use only for randomly generated keys. */
  fingerprint: z.string().optional(),
  binary: z.boolean().optional(),
  prompt: z.string().optional(),
});
export type SecretSpec = z.infer<typeof SecretSpec>;

export type EscrowSource = Extract<SecretSource, { escrow: string }>;

export const escrowSourcesOf = (spec: Pick<SecretSpec, 'sources'> | undefined): EscrowSource[] =>
  (spec?.sources ?? []).filter((source) => source !== 'prompt' && 'escrow' in source);

const WrittenSandbox = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('postgres'),
    database: z.string().optional(),
    /** By default the server has no network access, if the operating system supports isolation. */
    offline: z.boolean().optional(),
  }),
  z.strictObject({ kind: z.literal('mariadb') }),
  z.strictObject({
    kind: z.literal('directory'),
    /** It contains real data, so it is deleted even if the rehearsal is left unfinished or interrupted. */
    temporary: z.boolean().optional(),
  }),
]);

export const SandboxSpec = z.discriminatedUnion('kind', [
  ...WrittenSandbox.options,
  /** An empty host without network access. Blackstart derives it from the system's `snapshot`. */
  z.strictObject({
    kind: z.literal('host'),
    system: Id,
    runs: z.enum(['containers', 'systemd', 'plain', 'server']),
    /** The SSH command that starts a shell on the sandbox server. By default, the host is created on this laptop. */
    on: z.array(z.string()).optional(),
    is_standby: z.literal(true).optional(),
  }),
  /** An empty namespace on a sandbox cluster. Blackstart derives it from the system's `rehearsal.places`. */
  z.strictObject({
    kind: z.literal('namespace'),
    system: Id,
    context: z.string(),
    kubeconfig: z.string().optional(),
    namespace: z.string(),
  }),
]);
export type SandboxSpec = z.infer<typeof SandboxSpec>;

export const WrittenFrontMatter = z.strictObject({
  blackstart: z.literal(1),
  id: Id,
  title: z.string().min(1).max(200),
  system: Id,
  owner: z.string(),
  reviewed: Day,
  review_every: Period.optional(),
  severity: z.enum(['critical', 'high', 'medium', 'low']),
  scenario: z.string(),
  /**
   * Marks an unfinished runbook, whose objectives and people may be missing. It is labelled as a draft but runs
   * normally.
   */
  draft: z.boolean().optional(),
  /**
   * With `lines`, Enter starts a stage, which runs until it needs user input. By default, Enter starts a single step.
   */
  pace: z.enum(['lines', 'steps']).optional(),
  lost: z.array(Id).optional(),
  targets: Targets.optional(),
  roles: z
    .record(
      Id,
      z.strictObject({
        min: z.int().min(0).optional(),
        approves: z.boolean().optional(),
        signs: z.boolean().optional(),
      }),
    )
    .optional(),
  params: z.record(Name, Param).optional(),
  secrets: z.record(Name, SecretSpec).optional(),
  scratch: z.record(Name, WrittenSandbox).optional(),
  /** What a rehearsal only emulates, such as `AWS`. Such a rehearsal does not count as a scheduled exercise. */
  rehearsal_emulates: z.string().min(1).max(200).optional(),
  drills: z
    .array(
      z.strictObject({
        kind: ExerciseKind,
        title: z.string(),
        every: Period.optional(),
        after: z.string().optional(),
        duration: Duration.optional(),
        scope: z.string().optional(),
        objective: z.string().optional(),
        success: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  history: z
    .array(
      z.strictObject({
        test: z.string(),
        date: Day,
        rto: Duration.optional(),
        rpo: Duration.optional(),
        status: z.string(),
        note: z.string().optional(),
      }),
    )
    .optional(),
  env_pass: z
    .array(
      z
        .string()
        .regex(/^[A-Za-z_][A-Za-z0-9_]*$/u, 'an environment variable name may only contain letters, digits and "_"'),
    )
    .optional(),
  category: z.array(z.string()).optional(),
  compliance: z.array(z.string()).optional(),
  components: z
    .array(z.strictObject({ id: Id, title: z.string(), covered_by: z.union([Id, z.array(Id)]).optional() }))
    .optional(),
  activation: z.strictObject({ criterion: z.string(), by: z.array(z.string()).optional() }).optional(),
  source: z
    .strictObject({
      document: z.string(),
      /** The commands come from the document, so they need a sandbox in a rehearsal and a confirmation in a live run. */
      imported: z.boolean().optional(),
      author: z.string().optional(),
      date: Day.optional(),
      system_version: z.string().optional(),
      references: z.array(z.string()).optional(),
    })
    .optional(),
  estimate: z.strictObject({ min: Duration.optional(), max: Duration.optional() }).optional(),
});

/** A rehearsal adds the sandbox resources that are derived from the system file. */
export const FrontMatter = WrittenFrontMatter.extend({ scratch: z.record(Name, SandboxSpec).optional() });
export type FrontMatter = z.infer<typeof FrontMatter>;
