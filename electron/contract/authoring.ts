/** Methods for writing runbooks: from the five questions, or in the editor. */
import { z } from 'zod';
import { SIZE_LIMITS } from './limits.ts';
import { LintFinding, Runbook } from './runbook.ts';

export const OpenedText = z.object({
  text: z.string(),
  /** Null if the text has not been saved to a file yet. */
  file: z.object({ path: z.string(), sha256: z.string() }).nullable(),
});
export type OpenedText = z.infer<typeof OpenedText>;

export const CheckedText = z.object({
  id: z.string().nullable(),
  runbook: Runbook.nullable(),
  findings: z.array(LintFinding),
});
export type CheckedText = z.infer<typeof CheckedText>;

export const NewStep = z.strictObject({
  kind: z.enum(['manual', 'command']),
  title: z.string().trim().min(1).max(200),
  /** The instructions, or the shell command. */
  text: z.string().trim().max(4000),
  /** The target of a command, or empty for this laptop. */
  on: z.string(),
  /** The id of the step that waits for the new one, or empty for the end. */
  before: z.string(),
  is_rehearsed: z.boolean(),
});
export type NewStep = z.infer<typeof NewStep>;

const text = z.string().max(SIZE_LIMITS.runbook);
const path = z.string();

export const AUTHORING_METHODS = {
  'runbook.compose': {
    params: z.strictObject({ what: text, backup: text, onto: text, works: text, tell: text }),
    result: CheckedText.extend({ text }),
  },
  'runbook.identify': { params: z.strictObject({ path }), result: z.object({ needs_import: z.boolean() }) },
  'runbook.open': { params: z.strictObject({ path }), result: OpenedText },
  'runbook.check': { params: z.strictObject({ text, path: path.nullable() }), result: CheckedText },
  /** Accepts all steps of a draft that was imported without a terminal. */
  'runbook.review': { params: z.strictObject({ text }), result: z.object({ text }) },
  'runbook.templates': {
    params: z.strictObject({}),
    result: z.object({ templates: z.array(z.object({ name: z.string(), title: z.string() })) }),
  },
  /** The targets that can run a shell command, besides this laptop. */
  'runbook.targets': { params: z.strictObject({ id: z.string() }), result: z.object({ targets: z.array(z.string()) }) },
  'runbook.add-step': {
    params: z.strictObject({ id: z.string(), step: NewStep, by: z.string() }),
    result: z.object({ signed: z.boolean() }),
  },
  'runbook.save': {
    params: z.strictObject({ path, text, replaces: z.string().nullable() }),
    result: z.object({ path, sha256: z.string() }),
  },
} as const;
