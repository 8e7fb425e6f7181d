/** Configuration for the endpoints server: mock HTTP endpoints whose responses depend on the restored data. */
import { z } from 'zod';

/**
 * A command whose single output line is checked. `{}` in its arguments is replaced with each path that matches `each`,
 * and one success is enough.
 */
const Asking = {
  argv: z.array(z.string()).min(1),
  env: z.record(z.string(), z.string()).default({}),
  each: z.string().optional(),
};

const Probe = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('number'), ...Asking, min: z.number() }),
  /** The output must be an encrypted value that the key in `keyFile` decrypts. */
  z.strictObject({ kind: z.literal('opens'), ...Asking, keyFile: z.string() }),
]);
export type Probe = z.infer<typeof Probe>;
export type ProbeInput = z.input<typeof Probe>;

const Answer = z.strictObject({ status: z.int().default(200), body: z.record(z.string(), z.json()) });

export const Endpoint = z.strictObject({
  path: z.string().startsWith('/'),
  good: Answer,
  bad: Answer,
  /** All probes must pass. With no probes, the response does not depend on any data. */
  probes: z.record(z.string(), Probe).default({}),
  /** Adds `{NAME: healthy|unhealthy}` to the response body as `subsystems`. */
  subsystems: z.boolean().default(false),
});
export type Endpoint = z.infer<typeof Endpoint>;
export type EndpointInput = z.input<typeof Endpoint>;

/** Endpoints keyed by port. The server rereads the file on every request. */
export const Endpoints = z.record(z.string().regex(/^\d+$/u), z.array(Endpoint));
export type EndpointsInput = z.input<typeof Endpoints>;

/** Returns a probe that queries a PostgreSQL server over TCP. */
export function asksPostgres(
  server: { host: string; port: number; user: string; database: string; password?: string },
  sql: string,
): Pick<ProbeInput, 'argv' | 'env'> {
  const argv = [
    'psql',
    '--no-psqlrc',
    '--no-password',
    `--host=${server.host}`,
    `--port=${server.port}`,
    `--username=${server.user}`,
    `--dbname=${server.database}`,
    '-v',
    'ON_ERROR_STOP=1',
    '-At',
    '-c',
    sql,
  ];
  return {
    argv,
    env: { PGCONNECT_TIMEOUT: '5', ...(server.password === undefined ? {} : { PGPASSWORD: server.password }) },
  };
}
