/** The identifiers in a built-in runbook that a user's answers file, command line or script may refer to. */
import { z } from 'zod';

const named = z.array(z.looseObject({ id: z.string() })).transform((all) => all.map(({ id }) => id));

/** The built-in runbooks whose steps the changelog says have been replaced since the latest release. */
export const REWRITTEN: readonly string[] = [];

/** Output of `runbook show --json`. */
const Shown = z.object({
  runbook: z.looseObject({
    front: z.looseObject({
      id: z.string(),
      params: z
        .record(
          z.string(),
          z.looseObject({
            type: z.string(),
            values: z.array(z.string()).optional(),
            default: z.unknown().optional(),
            required: z.boolean().optional(),
          }),
        )
        .default({}),
      secrets: z.record(z.string(), z.unknown()).default({}),
    }),
    checks: named,
    injects: named,
    steps: z.array(
      z.looseObject({
        id: z.string(),
        block: z.looseObject({ kind: z.string(), options: z.record(z.string(), z.unknown()).optional() }),
      }),
    ),
  }),
});

export const Shipped = z.object({
  id: z.string(),
  params: z.record(z.string(), z.object({ type: z.string(), values: z.array(z.string()), needed: z.boolean() })),
  secrets: z.array(z.string()),
  checks: z.array(z.string()),
  injects: z.array(z.string()),
  /** Each value is the step's `kind`, or `decide: OPTION OPTION …`. */
  steps: z.record(z.string(), z.string()),
});
export type Shipped = z.infer<typeof Shipped>;

export function readShown(document: string): Shipped {
  const { front, checks, injects, steps } = Shown.parse(JSON.parse(document)).runbook;
  return {
    id: front.id,
    secrets: Object.keys(front.secrets),
    checks,
    injects,
    params: Object.fromEntries(
      Object.entries(front.params).map(([name, param]) => [
        name,
        {
          type: param.type,
          values: param.values ?? [],
          needed: param.default === undefined && param.required === true,
        },
      ]),
    ),
    steps: Object.fromEntries(
      steps.map(({ id, block }) => [
        id,
        block.options === undefined ? block.kind : `${block.kind}: ${Object.keys(block.options).join(' ')}`,
      ]),
    ),
  };
}

/** Returns the identifiers that a command line or answers file could use in the release but can no longer use. */
export function missingIn(then: Shipped, now: Shipped): string[] {
  const ids = (part: 'secrets' | 'checks' | 'injects'): string[] =>
    then[part].filter((id) => !now[part].includes(id)).map((id) => `${then.id} ${part} ${id}`);
  const params = Object.entries(then.params)
    .filter(
      ([name, { type, values }]) =>
        now.params[name]?.type !== type || values.some((value) => now.params[name]?.values.includes(value) !== true),
    )
    .map(([name]) => `${then.id} parameter ${name}`);
  const asked = Object.entries(now.params)
    .filter(([name, { needed }]) => needed && then.params[name]?.needed !== true)
    .map(([name]) => `${then.id} asks for ${name} now`);
  return [...ids('secrets'), ...ids('checks'), ...ids('injects'), ...params, ...asked];
}
