/**
 * The database engines, as far as files and the window know them. Every list of engines is derived from this file.
 * Their behaviour is in `engine/databases/`.
 */
import { z } from 'zod';
import { Id, Name } from './scalars.ts';

const Text = z.string().max(1024);
const Port = z.union([z.int().min(1).max(65_535), Text]);
const on = { on: Id.optional() };
const login = {
  host: Text.optional(),
  port: Port.optional(),
  user: Text.optional(),
  /** The name of a secret. */
  password: Name.optional(),
  /** In a container, takes the password from the variables of the official images, such as POSTGRES_PASSWORD. */
  password_from_env: z.boolean().optional(),
  /** Owner of the restored data. */
  owner: Text.optional(),
};

/** The target of each engine in a system file. The engine's id is also the field that identifies the target. */
export const DATABASE_TARGETS = {
  postgres: z.strictObject({
    postgres: Text,
    ...login,
    as: Text.optional(),
    /** A step creates the server during the run, so readiness checks do not try to connect to it. */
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
    /** The server URL, without a password or database name. */
    mongodb: Text.regex(/^[^@]*$/u, 'The URL must not contain credentials. Use the user and options fields instead.'),
    /** The database that a restore replaces, or `*` for all in the dump. Without it, a restore only adds collections. */
    database: Text.optional(),
    user: Text.optional(),
    password_from_env: login.password_from_env,
    /** A configuration file for the MongoDB database tools that contains the password. */
    options: Text.optional(),
    ...on,
  }),
  sqlite: z.strictObject({ sqlite: Text, owner: Text.optional(), ...on }),
  redis: z.strictObject({
    /** The port of a Redis or Valkey server on the machine that hosts the target. */
    redis: Port,
    /** Only needed if the server's own command, configuration and variables do not have it. */
    password: login.password,
    ...on,
  }),
  vault: z.strictObject({
    /** The port of a Vault or OpenBao server on the machine that hosts the target. */
    vault: Port,
    /** The secret that its unseal keys reconstruct. */
    unseal_key: Name.optional(),
    /** The type of an outside seal, such as awskms, which unseals it instead. */
    seal: Text.optional(),
    /** A secret with a token. It is only needed to replace the data of an initialised server. */
    password: login.password,
    ...on,
  }),
} as const;

/** In the field `database` of a target, this stands for all databases of the server. */
export const EVERY_DATABASE = '*';

export const DatabaseId = z.object(DATABASE_TARGETS).keyof();
export type DatabaseId = z.infer<typeof DatabaseId>;
export type DatabaseTarget<K extends DatabaseId = DatabaseId> = z.infer<(typeof DATABASE_TARGETS)[K]>;
/** The fields that mean the same in every target that has them. */
export type DatabaseLogin = z.infer<z.ZodObject<typeof login & typeof on>> & {
  options?: string | undefined;
  database?: string | undefined;
};

/** What a `restore` step can load into. */
export const RestoreKind = z.enum([...DatabaseId.options, 'folder']);
export type RestoreKind = z.infer<typeof RestoreKind>;

export const isDatabaseId = (word: string | undefined): word is DatabaseId =>
  Object.hasOwn(DATABASE_TARGETS, word ?? '');

interface Addressing {
  /** What the identifying field of a target contains. */
  by: 'name' | 'url' | 'port' | 'path';
  port?: number;
  /** The OS account from which a packaged server accepts its administrator without a password. */
  account?: string;
}

export const ADDRESSING: Readonly<Record<RestoreKind, Addressing>> = {
  postgres: { by: 'name', port: 5432, account: 'postgres' },
  mysql: { by: 'name', port: 3306 },
  mongodb: { by: 'url', port: 27_017 },
  sqlite: { by: 'path' },
  redis: { by: 'port', port: 6379 },
  vault: { by: 'port', port: 8200 },
  folder: { by: 'path' },
};

/** The server products that a snapshot can list. Compatible products share an engine. */
export const SERVER_PRODUCTS = {
  postgres: { engine: 'postgres', title: 'PostgreSQL' },
  mariadb: { engine: 'mysql', title: 'MariaDB' },
  mysql: { engine: 'mysql', title: 'MySQL' },
  mongodb: { engine: 'mongodb', title: 'MongoDB' },
  redis: { engine: 'redis', title: 'Redis' },
  valkey: { engine: 'redis', title: 'Valkey' },
  vault: { engine: 'vault', title: 'Vault' },
  openbao: { engine: 'vault', title: 'OpenBao' },
} as const satisfies Record<string, { engine: DatabaseId; title: string }>;

export type ServerProduct = keyof typeof SERVER_PRODUCTS;
const isProduct = (word: string): word is ServerProduct => Object.hasOwn(SERVER_PRODUCTS, word);
export const ServerProduct = z.enum(Object.keys(SERVER_PRODUCTS).filter(isProduct));
