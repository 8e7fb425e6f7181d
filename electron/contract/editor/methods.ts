/** The calls of the editor. It changes its draft by itself, so only opening, reviewing and saving need the engine. */
import { z } from 'zod';
import { SIZE_LIMITS } from '../limits.ts';
import { Id } from '../scalars.ts';
import { Draft } from './draft.ts';

/** Something that an import could not convert as written. */
export const ImportNote = z.object({
  /** `text` is a passage that stayed text. */
  kind: z.enum(['secret', 'by-hand', 'changed', 'left-out', 'text']),
  line: z.int().nullable(),
  message: z.string(),
});
export type ImportNote = z.infer<typeof ImportNote>;

/** A `path` can be a runbook or a document to import. */
export const EditorSource = z.union([
  z.strictObject({ path: z.string() }),
  z.strictObject({ text: z.string().max(SIZE_LIMITS.document) }),
  z.strictObject({ runbook: z.string() }),
  z.strictObject({ empty: z.literal(true) }),
]);
export type EditorSource = z.infer<typeof EditorSource>;

/** What the forms offer. */
export const EditorSetting = z.object({
  /** The system's targets that can run a command. */
  hosts: z.array(z.string()),
  /** The system's backups, and others that have passed a restore test on this laptop. */
  backups: z.array(z.object({ id: z.string(), label: z.string(), restoresTo: z.enum(['folder', 'database']) })),
  /** The system's folders and databases. */
  targets: z.array(z.string()),
  systems: z.array(Id),
  /** Why it cannot be saved, such as for a built-in example. */
  readOnly: z.string().nullable(),
});
export type EditorSetting = z.infer<typeof EditorSetting>;

export const OpenedDraft = z.object({ draft: Draft, setting: EditorSetting, notes: z.array(ImportNote) });
export type OpenedDraft = z.infer<typeof OpenedDraft>;

export const SuspectedSecret = z.object({
  value: z.string(),
  /** The first item that has it. */
  key: z.string(),
  /** The text before and after it on its line. */
  before: z.string(),
  after: z.string(),
});
export type SuspectedSecret = z.infer<typeof SuspectedSecret>;

export const DraftProblem = z.object({
  /** Null if it concerns no single item. */
  key: z.string().nullable(),
  /** An error prevents saving. */
  severity: z.enum(['error', 'warning']),
  message: z.string(),
  fix: z.string(),
});
export type DraftProblem = z.infer<typeof DraftProblem>;

export const DraftReview = z.object({
  problems: z.array(DraftProblem),
  /** Includes those that are declared harmless, so that the decision can be changed. */
  secrets: z.array(SuspectedSecret),
  /** The keys of the commands that are known to be read-only. */
  readOnlyCommands: z.array(z.string()),
});
export type DraftReview = z.infer<typeof DraftReview>;

export const EDITOR_METHODS = {
  /** Writes nothing, and runs nothing. */
  'editor.open': { params: EditorSource, result: OpenedDraft },
  'editor.review': { params: z.strictObject({ draft: Draft }), result: DraftReview },
  /** Saves all files or none. It adds them to this laptop, and signs them. */
  'editor.save': {
    params: z.strictObject({ draft: Draft, by: z.string() }),
    result: z.object({ runbooks: z.array(Id), system: Id, path: z.string(), isSigned: z.boolean() }),
  },
} as const;
