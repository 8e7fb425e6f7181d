/** A runbook as the editor holds it: the document in its order, with the passages that are steps marked as such. */
import { z } from 'zod';
import { COUNT_LIMITS, SIZE_LIMITS } from '../limits.ts';
import { Duration, Id, Period } from '../scalars.ts';

const Text = z.string().max(SIZE_LIMITS.runbook);
/** Identifies an item while the editor is open. It is not stored. */
const Key = z.string().min(1).max(100);
/** The line in the imported document, if that has lines. */
const Line = z.int().nullable();

/** A paragraph, a list item, a table row or a code block. */
export const Passage = z.strictObject({
  /** Markdown. An item of a list begins with its marker, and a code block with its fence. */
  text: Text,
  /** Only for a row: the two lines that begin its table. */
  head: Text.optional(),
  line: Line,
});
export type Passage = z.infer<typeof Passage>;

/** `other` is a stored step that the editor cannot show as a form. */
export const StepKind = z.enum([
  'manual',
  'command',
  'approval',
  'notification',
  'decision',
  'health-check',
  'restore',
  'other',
]);
export type StepKind = z.infer<typeof StepKind>;

/** A field that its kind does not use is kept while the editor is open, so that changing the kind loses nothing. */
export const StepForm = z.strictObject({
  kind: StepKind,
  /** Who does it. For an approval, who approves, and for a notification, who sends it. */
  owner: z.string().max(200),
  /** Null if nobody has stated one. */
  planned: Duration.nullable(),
  restoresService: z.boolean(),
  /** The stored `when`, by which a step belongs to an answer of a decision. It stays with the parts of the step. */
  condition: Text,
  /**
   * Shell code that needs nothing from earlier steps. `<backup id>` is a blank of this step, and `{{name}}` a parameter.
   * A health check without a command is confirmed by a person.
   */
  command: Text,
  /** Empty for this laptop, or else a target of the system, or [USER@]HOST[:PORT]. */
  host: z.string().max(300),
  /** What the user has written for a rehearsal to run on this laptop instead. */
  rehearsal: Text,
  /** Without that, true if a rehearsal runs the live command, and false if the step is only talked through. */
  isRehearsedAsLive: z.boolean(),
  /** Whether a blank is a secret, by its label. Its label decides for a blank that is not listed. */
  secretBlanks: z.record(z.string(), z.boolean()),
  /** The operator must type the step's id. */
  isIrreversible: z.boolean(),
  /** Who is notified. */
  audience: z.string().max(200),
  /** The answers of a decision. Only a saved one has an `id`. `goto` is the step that follows, or null for the next one. */
  answers: z.array(z.strictObject({ id: Id.optional(), label: z.string().max(300), goto: Key.nullable() })).max(20),
  /** The `id` of one of `EditorSetting.backups`, and the folder or database that it is restored to. */
  backup: z.string().max(4096),
  target: z.string().max(4096),
});
export type StepForm = z.infer<typeof StepForm>;

export const StepItem = StepForm.extend({
  type: z.literal('step'),
  key: Key,
  /** Plain text. */
  title: z.string().max(SIZE_LIMITS.runbook),
  passages: z.array(Passage),
  /** Its YAML in the saved file. Saving only changes the fields that differ from the form. */
  stored: z.strictObject({ yaml: Text, isListed: z.boolean() }).nullable(),
});
export type StepItem = z.infer<typeof StepItem>;

export const HeadingItem = z.strictObject({
  type: z.literal('heading'),
  key: Key,
  /** Its section ends at the next heading that is no deeper. */
  depth: z.int().min(1).max(9),
  /** Plain text. */
  text: Text,
  line: Line,
  /** In a new draft, its section is a runbook of its own. Each runbook also gets what is outside these sections. */
  isRunbook: z.boolean(),
  /** Those that its section states. As a runbook, it has these instead of the document's. Null is none. */
  objectives: z.strictObject({ rto: Duration.nullish(), rpo: Duration.nullish() }).optional(),
});
export type HeadingItem = z.infer<typeof HeadingItem>;

export const TextItem = z.strictObject({ type: z.literal('text'), key: Key, passage: Passage });
export type TextItem = z.infer<typeof TextItem>;

/** A `yaml WORD` block other than a step, such as a check. It is saved as it is. */
export const BlockItem = z.strictObject({ type: z.literal('block'), key: Key, word: z.string().max(40), yaml: Text });
export type BlockItem = z.infer<typeof BlockItem>;

export const Item = z.discriminatedUnion('type', [HeadingItem, TextItem, StepItem, BlockItem]);
export type Item = z.infer<typeof Item>;

export const DEFAULT_INTERVAL = '6mo';

/** Null means that neither the document nor the user has stated it. */
export const Facts = z.strictObject({
  title: z.string().max(200),
  rto: Duration.nullable(),
  rpo: Duration.nullable(),
  /** The interval between rehearsals. A new runbook gets `DEFAULT_INTERVAL` for null. */
  every: Period.nullable(),
  /** In a new draft, an existing system that gets the runbooks. */
  attachTo: Id.nullable(),
});
export type Facts = z.infer<typeof Facts>;

export const Contact = z.strictObject({ name: z.string(), phone: z.string().optional(), email: z.string().optional() });
export type Contact = z.infer<typeof Contact>;

export const Draft = z.strictObject({
  /** The saved runbook, or null for an import or an empty page. */
  file: z.strictObject({ path: z.string(), sha256: z.string() }).nullable(),
  /** The name of the imported document. */
  document: z.string().nullable(),
  facts: Facts,
  /** The YAML of the front matter. That of a new draft only has what the import found, such as `params` and `secrets`. */
  front: Text,
  items: z.array(Item).max(COUNT_LIMITS.importedRows),
  /** Those of an imported document. */
  contacts: z.array(Contact),
  /** The suspected secrets that the user has declared harmless. Saving removes all others. */
  harmless: z.array(z.string()),
});
export type Draft = z.infer<typeof Draft>;
