/** The import of a team's own recovery plan: what each part of the document becomes, and the user's corrections. */
import { z } from 'zod';
import { SIZE_LIMITS } from './limits.ts';
import { Duration, Id, Period } from './scalars.ts';

export const ROW_ROLES = {
  stage: 'Stage',
  scenario: 'Scenario',
  prerequisites: 'Prerequisites',
  reference: 'Reference text',
  text: 'Text',
  manual: 'Manual step',
  elsewhere: 'Change of host',
  approval: 'Approval',
  prerequisite: 'Prerequisite',
  command: 'Command',
  output: 'Sample output',
} as const;
export type RowRole = keyof typeof ROW_ROLES;
export const RowRole = z.enum(Object.keys(ROW_ROLES).filter((role): role is RowRole => role in ROW_ROLES));

export const RowKind = z.enum(['heading', 'text', 'code']);
export type RowKind = z.infer<typeof RowKind>;

export const ROLES_OF: Readonly<Record<RowKind, readonly RowRole[]>> = {
  heading: ['stage', 'scenario', 'prerequisites', 'reference', 'manual', 'elsewhere'],
  text: ['text', 'manual', 'approval', 'prerequisite', 'command', 'elsewhere'],
  code: ['command', 'manual', 'output'],
};

export const DRILL_INTERVALS = { '7d': 'week', '1mo': 'month', '3mo': 'quarter', '6mo': 'six months', '1y': 'year' };

/** Describes something that an import could not convert as written. */
export const ImportNote = z.object({
  kind: z.enum(['secret', 'by-hand', 'changed', 'left-out']),
  line: z.int().nullable(), // line number in the original
  message: z.string(),
});
export type ImportNote = z.infer<typeof ImportNote>;

export const ImportedDocument = z.union([
  z.strictObject({ path: z.string() }),
  z.strictObject({ text: z.string().max(SIZE_LIMITS.document) }),
]);
export type ImportedDocument = z.infer<typeof ImportedDocument>;

const Value = z.string().min(1).max(200);

export const ImportFacts = z.strictObject({
  title: z.string().trim().min(1).max(150),
  rto: Duration.nullable(),
  rpo: Duration.nullable(),
  drill_every: Period,
  /** An existing system that gets the runbooks. */
  attach_to: Id.nullable(),
});
export type ImportFacts = z.infer<typeof ImportFacts>;

export const ImportChoices = z.strictObject({
  /** Keyed by the id of a row. */
  roles: z.record(z.string(), RowRole).default({}),
  /** What a value of production or a placeholder becomes in a rehearsal. An empty `sandbox` only marks it. */
  values: z
    .array(z.strictObject({ production: Value, sandbox: z.string().max(200) }))
    .max(200)
    .default([]),
  facts: ImportFacts.partial().default({}),
});
export type ImportChoices = z.infer<typeof ImportChoices>;

export const NO_CHOICES: ImportChoices = { roles: {}, values: [], facts: {} };

export const ImportRow = z.object({
  id: z.int(),
  line: z.int().nullable(),
  kind: RowKind,
  text: z.string(),
  role: RowRole,
  /** The index of its runbook, or null if every runbook has it. */
  scenario: z.int().nullable(),
  details: z.array(z.string()),
  /** Set while the role is an uncertain guess. */
  question: z.string().nullable(),
  /** The values of a command that probably select its target, and its other arguments. */
  values: z.array(z.string()),
  words: z.array(z.string()),
});
export type ImportRow = z.infer<typeof ImportRow>;

export const ImportProposal = z.object({
  name: z.string(),
  format: z.string(),
  /** Identifies the content that the rows were made from. */
  digest: z.string(),
  lines: z.int(),
  facts: ImportFacts,
  contacts: z.int(),
  /** `rehearsed` counts the commands that a rehearsal runs. */
  runbooks: z.array(z.object({ id: Id, title: z.string(), steps: z.int(), rehearsed: z.int() })),
  rows: z.array(ImportRow),
  /** What applies to the whole document. */
  notes: z.array(z.string()),
  /** Why it cannot be saved yet. */
  problem: z.string().nullable(),
});
export type ImportProposal = z.infer<typeof ImportProposal>;

export function describeFacts({ facts: { rto, rpo, drill_every: every }, contacts }: ImportProposal): string[] {
  const interval = Object.entries(DRILL_INTERVALS).find(([period]) => period === every)?.[1] ?? every;
  return [
    rto === null ? 'no RTO' : `RTO ${rto}`,
    rpo === null ? 'no RPO' : `RPO ${rpo}`,
    ...(contacts === 0 ? [] : [contacts === 1 ? '1 contact' : `${contacts} contacts`]),
    `an exercise every ${interval}`,
  ];
}
