/** The `template.yaml` of an example, which says how a scanned namespace adopts it. All names are the example's. */
import { z } from 'zod';
import { DatabaseId } from '../../../../contract/databases.ts';
import { CheckName, Id, Name } from '../../../../contract/scalars.ts';

/** A case-insensitive regular expression that selects among several names. */
const Pattern = z.string();
const Ids = z.union([Id.transform((id) => [id]), z.array(Id)]);

const Fact = z.enum([
  'context',
  'namespace',
  'release',
  'chart-version',
  'host',
  'url',
  'tls-secret',
  'key-secret',
  'object',
  'object-name',
  'image',
  'database',
  'database-user',
  'database-admin',
  'database-host',
  'database-port',
  'database-server',
]);
export type Fact = z.infer<typeof Fact>;

const ScannedValue = z.strictObject({
  scan: Fact,
  /** For an object or an image, it matches an id such as deployment/web. */
  named: Pattern.optional(),
  /** A dotted path in the object, to use instead of its name. A map becomes a label selector. */
  field: z.string().optional(),
  /** If the scan finds nothing, the steps that use it are left out. Otherwise the user is asked. */
  optional: z.boolean().optional(),
});
export type ScannedValue = z.infer<typeof ScannedValue>;

const Database = z.strictObject({
  /** Not needed if the namespace has only one database of the engine, unless this one is optional. */
  database: Pattern,
  engine: DatabaseId,
  /** Tables that its backup must have. */
  tables: z.array(z.string()).default([]),
  /** Without it, its steps are left out. At least one database must be found. */
  optional: z.boolean().optional(),
});
export type WantedDatabase = z.infer<typeof Database>;

const HealthCheck = z.union([
  z.strictObject({
    name: CheckName.optional(),
    path: z.string().startsWith('/'),
    host: Pattern.optional(),
    /** A text that an empty installation does not show. */
    contains: z.string().optional(),
  }),
  /** The query must return a number above 0. */
  z.strictObject({ name: CheckName.optional(), query: z.string(), database: Pattern }),
]);

const StepChange = z.strictObject({
  /** Replaces fields of the step, and null removes one. With another `kind`, only the id remains. */
  with: z.record(z.string(), z.unknown()).optional(),
  /** Only for a step whose own title would claim more than it now does. */
  title: z.string().optional(),
  prose: z.string().optional(),
});
export type StepChange = z.infer<typeof StepChange>;

/** `by`, `after` and `before` name generated steps, of which the first that exists counts. A restore is restore-TARGET. */
const RebuildStep = StepChange.extend({
  by: Ids.optional(),
  after: Ids.optional(),
  before: Ids.optional(),
  /** Leaves an automated step out of rehearsals, as every step that needs a person is. */
  live: z.boolean().optional(),
});
export type RebuildStep = z.infer<typeof RebuildStep>;

const OtherRunbook = z.strictObject({
  leave_out: z.array(Id).default([]),
  steps: z.record(Id, StepChange).default({}),
  checks: z.array(Id).default([]),
});
export type OtherRunbook = z.infer<typeof OtherRunbook>;

export const TemplateFile = z.strictObject({
  /** A parameter that is not listed loses its default, unless that is empty, a boolean or a choice. */
  values: z
    .record(
      Name,
      z.union([
        z.literal('keep'),
        z.strictObject({ set: z.string() }),
        z.strictObject({ ask: z.string() }),
        ScannedValue,
      ]),
    )
    .default({}),
  /** A target that is not listed is copied if a step uses it. Every database must be listed. */
  places: z.record(Id, z.union([z.literal('cluster'), Database, z.strictObject({ server_of: Id })])),
  /** Matches the name of a secret, or of a variable that it fills. */
  master_key: Pattern.optional(),
  health_check: HealthCheck.optional(),
  /** The example's health checks that also fit a rebuild and its rehearsal, with the fields to replace. */
  works: z.record(CheckName, z.record(z.string(), z.unknown())).default({}),
  rebuild: z.strictObject({
    runbook: Id,
    /** In the order in which they run. Any other step is left out. */
    steps: z.record(Id, RebuildStep),
    checks: z.array(Id).default([]),
  }),
  /** Each other runbook is adopted, or has the reason why not. */
  runbooks: z.record(Id, z.union([z.string(), OtherRunbook])).default({}),
});
export type TemplateFile = z.infer<typeof TemplateFile>;
