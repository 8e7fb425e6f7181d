/** Creates objects that a dump uses but does not define, because `pg_dump --schema` and `--table` omit them. */
import type { DatabaseError } from 'pg';
import { sqlName } from '../../../../contract/quoting.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import type { MissingExtensions } from './missing-extensions.ts';
import type { TempCluster } from './temp-cluster.ts';
import type { Statement } from './statement.ts';
import { isMissing } from './statement-rules.ts';

/**
 * For each extension, the types, operator classes and functions that commonly appear in table and index definitions.
 */
const EXTENSION_OBJECTS: Readonly<Record<string, RegExp>> = {
  postgis: /^(?:geometry|geography|box[23]d|st_\w+|\w+_(?:geometry|geography)_ops\w*)$/u,
  vector: /^(?:vector|halfvec|sparsevec)(?:_\w+_ops)?$/u,
  pg_trgm: /^(?:g(?:in|ist)_trgm_ops|similarity)$/u,
  hstore: /^(?:hstore|\w+_hstore_ops)$/u,
  citext: /^citext(?:_pattern_ops)?$/u,
  ltree: /^(?:ltree|lquery|gist_ltree_ops)$/u,
  cube: /^cube$/u,
  earthdistance: /^(?:earth|ll_to_earth|earth_distance)$/u,
  unaccent: /^unaccent$/u,
  'uuid-ossp': /^uuid_generate_v\w+$/u,
  pgcrypto: /^(?:gen_random_(?:uuid|bytes)|gen_salt|crypt|digest|pgp_(?:sym|pub)_\w+)$/u,
};
/** These extensions add default operator classes, which statements do not mention by name. */
const EXTENSION_OF_INDEX_METHOD = new Map([
  ['gist', 'btree_gist'],
  ['gin', 'btree_gin'],
]);

/**
 * Discourse dumps only the public schema. Its restore creates these trigger functions first and expects its extensions
 * to be installed.
 */
const DISCOURSE_TRIGGER = /^CREATE TRIGGER .* EXECUTE \w+ (discourse_functions\.raise_\w+_readonly)\(\)$/su;
const DISCOURSE_TABLES = ['topics', 'post_actions', 'uploads'];

export class OutsideObjects {
  readonly #cluster: TempCluster;
  readonly #missing: MissingExtensions;
  readonly #extensions = new Set<string>();
  readonly #schemas = new Set<string>();
  #hasDiscourseFunctions = false;

  constructor(cluster: TempCluster, missing: MissingExtensions) {
    this.#cluster = cluster;
    this.#missing = missing;
  }

  /** Returns true if it created an object that the statement may depend on. */
  async provide(fault: DatabaseError, statement: Statement): Promise<boolean> {
    if (!isMissing(fault) || !/^(?:create|alter table) /u.test(statement.head)) return false;
    const trigger = DISCOURSE_TRIGGER.exec(statement.text)?.[1];
    if (trigger !== undefined) return this.#createDiscourseFunction(trigger);
    const { database } = this.#cluster.session;
    if (this.#missing.causeOf(fault, database) !== null) return false;
    const needed = findNeededExtension(fault, statement);
    if (needed === null || this.#extensions.has(needed.name)) return false;
    this.#extensions.add(needed.name);
    await this.#createSchema(needed.schema);
    const { fault: refusal } = await this.#cluster.runWithAllRights(
      Buffer.from(`CREATE EXTENSION IF NOT EXISTS ${sqlName(needed.name)} SCHEMA ${needed.schema} CASCADE`, 'latin1'),
    );
    if (refusal !== null) await this.#missing.add(needed.name, refusal, this.#cluster.session, { isInDump: false });
    return refusal === null;
  }

  /** Hosted services keep extensions in a schema that their dumps omit. Returns true if the statement can be retried. */
  async provideExtensionSchema({ code }: DatabaseError, { words }: Statement): Promise<boolean> {
    const place = words.findIndex(({ kind, value }) => kind === 'word' && value === 'schema');
    const schema = words[place + 1];
    if (code !== '3F000' || place < 0 || schema === undefined) return false;
    await this.#createSchema(schema.raw);
    this.#schemas.add(Buffer.from(schema.value, 'latin1').toString('utf8'));
    return true;
  }

  async end(): Promise<{ warnings: string[]; notes: string[] }> {
    const { warnings, notes } = await this.#describeExtensions();
    if (this.#schemas.size > 0)
      warnings.push(
        `The dump puts extensions in schemas that it does not create: ${listSome([...this.#schemas])}. Run CREATE SCHEMA before a restore, or include these schemas in the dump`,
      );
    return { warnings, notes };
  }

  async #describeExtensions(): Promise<{ warnings: string[]; notes: string[] }> {
    if (this.#extensions.size === 0 && !this.#hasDiscourseFunctions) return { warnings: [], notes: [] };
    const tables = DISCOURSE_TABLES.map((name) => `pg_catalog.to_regclass('public.${name}') IS NOT NULL`);
    const isDiscourse =
      this.#hasDiscourseFunctions || (await this.#cluster.session.run(`SELECT ${tables.join(' AND ')}`)).text === 't';
    if (isDiscourse) {
      const note = `Discourse dumps omit extensions and trigger functions that the Discourse restore provides, so this test created them. Restore the backup with Discourse, not with psql alone.`;
      return { warnings: [], notes: [note] };
    }
    const warning = `The dump uses extensions that it does not create: ${listSome([...this.#extensions])}. Run CREATE EXTENSION before a restore, or add --extension='*' to pg_dump --schema`;
    return { warnings: [warning], notes: [] };
  }

  async #createDiscourseFunction(name: string): Promise<boolean> {
    await this.#createSchema('discourse_functions');
    const body = "BEGIN RAISE EXCEPTION 'Discourse: this column or table is read-only'; END";
    const { fault } = await this.#cluster.runWithAllRights(
      `CREATE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS $$ ${body} $$`,
    );
    this.#hasDiscourseFunctions ||= fault === null;
    return fault === null;
  }

  async #createSchema(name: string): Promise<void> {
    await this.#cluster.runWithAllRights(Buffer.from(`CREATE SCHEMA IF NOT EXISTS ${name}`, 'latin1'));
  }
}

/**
 * Uses the server's error message, which identifies the missing object or its schema. Other names in the statement may
 * be defined by the dump.
 */
function findNeededExtension(
  { code, message, routine }: DatabaseError,
  { words }: Statement,
): { name: string; schema: string } | null {
  const mentioned = new Set(message.split(/\W+/u));
  for (const [place, { value }] of words.entries()) {
    const schema = words[place - 2];
    const dot = words[place - 1];
    if (schema === undefined || dot?.value !== '.' || schema.kind === 'sign' || schema.kind === 'text') continue;
    if (code === '42P01' || !mentioned.has(code === '3F000' ? schema.value : value)) continue;
    const name = Object.entries(EXTENSION_OBJECTS).find(([, objects]) => objects.test(value))?.[0];
    if (name !== undefined) return { name, schema: schema.raw };
  }
  const method = words[words.findIndex(({ kind, value }) => kind === 'word' && value === 'using') + 1];
  const name = routine === 'ResolveOpClass' ? EXTENSION_OF_INDEX_METHOD.get(method?.value ?? '') : undefined;
  return name === undefined || !mentioned.has('default') ? null : { name, schema: 'public' };
}
