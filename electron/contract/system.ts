/** The system file, `system.yaml`: what all runbooks of one system share. */
import { z } from 'zod';
import { Application, Works } from './application.ts';
import { BackupAge, BackupEngine, BackupToProve, keeping, OtherSource, RowCount } from './check.ts';
import { FrontMatter, Param } from './front-matter.ts';
import { Id, Name } from './scalars.ts';

const Text = z.string().max(1024);
const Port = z.union([z.int().min(1).max(65_535), Text]);
const Engine = z.enum(['docker', 'podman']);
/** The place that this one lies on; without it, this laptop. */
const on = { on: Id.optional() };
const login = {
  host: Text.optional(),
  port: Port.optional(),
  user: Text.optional(),
  /** The name of a secret. */
  password: Name.optional(),
  /** Who owns what a restore brings back. */
  owner: Text.optional(),
};

/** Every kind of place, by the field that names it. */
export const PLACE_KINDS = {
  ssh: z.strictObject({
    ssh: Text,
    via: Text.optional(),
    port: Port.optional(),
    identity: Text.optional(),
    sudo: z.boolean().optional(),
  }),
  kubernetes: z.strictObject({
    /** A context, or `current`. */
    kubernetes: Text,
    namespace: Text.optional(),
    kubeconfig: Text.optional(),
    /** A step of the run creates the cluster, so it is pinned when it is first used. */
    new: z.boolean().optional(),
    ...on,
  }),
  pod: z.strictObject({ pod: Text, container: Text.optional(), on: Id }),
  compose: z.strictObject({ compose: Text, engine: Engine.optional(), ...on }),
  container: z.strictObject({ container: Text, user: Text.optional(), engine: Engine.optional(), ...on }),
  postgres: z.strictObject({
    postgres: Text,
    ...login,
    as: Text.optional(),
    /** A step of the run creates the server, so readiness does not try to reach it. */
    new: z.boolean().optional(),
    ...on,
  }),
  mysql: z.strictObject({
    mysql: Text,
    ...login,
    options: Text.optional(),
    client: z.enum(['mariadb', 'mysql']).optional(),
    ...on,
  }),
  mongodb: z.strictObject({
    /** The address of the server, without a password or a database. */
    mongodb: Text.regex(/^[^@]*$/u, 'Leave the login out of the address. Use the fields user and options.'),
    user: Text.optional(),
    /** A configuration file of the database tools, with the password. */
    options: Text.optional(),
    ...on,
  }),
  sqlite: z.strictObject({ sqlite: Text, owner: Text.optional(), ...on }),
  folder: z.strictObject({
    folder: Text,
    owner: Text.optional(),
    /** The run makes it for its own work, so a restore there needs no confirmation. */
    new: z.boolean().optional(),
    ...on,
  }),
  aws: z.strictObject({
    /** The region. */
    aws: Text,
    account: Text.optional(),
    profile: Text.optional(),
    credentials: Text.optional(),
    endpoint: Text.optional(),
    /** By service, such as `rds`; each goes before `endpoint`. */
    endpoints: z.record(Id, Text).optional(),
  }),
} as const;
export type PlaceKindName = keyof typeof PLACE_KINDS;
export type PlaceOf<K extends PlaceKindName> = z.infer<(typeof PLACE_KINDS)[K]>;

/** `laptop`: the system runs on the machine that Blackstart runs on. */
export const Place = z.union([z.literal('laptop'), ...Object.values(PLACE_KINDS)]);
export type Place = z.infer<typeof Place>;

export const Backup = z.strictObject({
  ...OtherSource.shape,
  or_at: z.union([z.string(), OtherSource]).optional(),
  /** The services that `at` depends on. */
  needs_alive: z.array(Id).optional(),
  /** The name of the secret that opens it. */
  key: Name.optional(),
  engine: BackupEngine.optional(),
  only: z.string().optional(),
  database: z.string().optional(),
  stanza: z.string().optional(),
  rows: z.record(z.string(), RowCount).optional(),
  holds: z.array(z.string()).optional(),
  /** Further questions of its check, and the key of the application that must open what it has stored. */
  assert: BackupToProve.shape.assert,
  app_key: BackupToProve.shape.key,
  /** The id of its check, if that is not backup-NAME. */
  check: Id.optional(),
  /** A query for the time of the newest row. */
  newest: z.string().optional(),
  max_age: BackupAge.optional(),
  ...keeping,
  covers: z.array(Id).optional(),
});
export type Backup = z.infer<typeof Backup>;

const Scalar = z.union([z.string(), z.int(), z.boolean()]);

/** A runbook has these from the system file, unless it says otherwise. */
export const SharedFront = FrontMatter.pick({
  owner: true,
  reviewed: true,
  review_every: true,
  pace: true,
  targets: true,
  roles: true,
  secrets: true,
  scratch: true,
  env_pass: true,
  compliance: true,
  source: true,
}).partial();

export const SystemFile = z.strictObject({
  blackstart: z.literal(1),
  system: Id,
  title: z.string().min(1).max(200),
  ...SharedFront.shape,
  values: z.record(Name, z.union([Scalar, Param])).optional(),
  backups: z.record(Id, Backup).optional(),
  places: z.record(Id, Place).optional(),
  works: Works.optional(),
  application: Application.optional(),
  rehearsal: z
    .strictObject({
      works: Works.optional(),
      values: z.record(Name, Scalar).optional(),
      places: z.record(Id, z.union([z.enum(['temporary', 'none']), ...Object.values(PLACE_KINDS)])).optional(),
    })
    .optional(),
});
export type SystemFile = z.infer<typeof SystemFile>;
