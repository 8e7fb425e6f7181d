/** Schemas for runbooks that the user adds to this laptop. A file or folder is either copied or linked. */
import { z } from 'zod';
import { KitChanges } from './kit.ts';
import { none } from './method-shapes.ts';
import { LintFinding, SignatureState } from './runbook.ts';

export const AddedRunbooks = z.object({
  from: z.string(), // the file or folder that was added
  linked: z.boolean(),
  by: z.string(),
  at: z.string(),
  signature: SignatureState,
  runbooks: z.array(z.object({ id: z.string().nullable(), path: z.string() })),
});
export type AddedRunbooks = z.infer<typeof AddedRunbooks>;

/** Preview of adding a file or folder. File paths are relative to its folder. */
export const AddPlan = z.object({
  from: z.string(),
  is_folder: z.boolean(),
  /** True if the original no longer exists and the local copy was read instead. */
  only_copy: z.boolean(),
  runbooks: z.array(
    z.object({
      file: z.string(),
      title: z.string().nullable(),
      findings: z.array(LintFinding.extend({ text: z.string() })), // `text` is the source line
    }),
  ),
  errors: z.int(),
  /** Files marked `data` are not signed, because backups change nightly and are verified by their checks. */
  files: z.array(z.object({ path: z.string(), size: z.int(), data: z.boolean() })),
  /** Reason why it must be linked instead of copied, or null if it can be copied. */
  link_only: z.string().nullable(),
  /** Digest of everything that a signature would cover. */
  digest: z.string(),
  before: z.object({ linked: z.boolean(), changes: KitChanges }).nullable(),
});
export type AddPlan = z.infer<typeof AddPlan>;

const AddRequest = z.strictObject({
  path: z.string(),
  link: z.boolean(),
  sign: z.boolean(),
  by: z.string(),
  digest: z.string(), // digest of the plan that the user reviewed
});
export type AddRequest = z.infer<typeof AddRequest>;

export const ADDED_RUNBOOK_METHODS = {
  'runbook.added': { params: none, result: z.object({ added: z.array(AddedRunbooks) }) },
  /** Read-only preview. */
  'runbook.look': { params: z.strictObject({ path: z.string() }), result: AddPlan },
  /** Adding the same path again replaces the runbooks previously added from it. */
  'runbook.add': { params: AddRequest, result: AddedRunbooks },
  'runbook.remove': { params: z.strictObject({ from: z.string(), by: z.string() }), result: none },
} as const;
