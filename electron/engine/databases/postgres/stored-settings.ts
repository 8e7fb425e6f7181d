/** What a PostgreSQL data directory holds besides its dumps and accounts. It can contain secrets. */
import { z } from 'zod';
import { attempt } from '../../base/platform/attempt.ts';

const Base64 = z.string().regex(/^[\w+/=\n]*$/u);

export const ServerFiles = z.object({
  /** The value that wins among postgresql.conf, its includes and ALTER SYSTEM, by lower-case name. */
  values: z.record(z.string(), z.string()),
  /** Null for a file outside the data directory, which comes back with the image or the configuration files. */
  hba_file: Base64.nullable(),
  ident_file: Base64.nullable(),
  templates: z.array(z.string()),
});

const StoredSettings = ServerFiles.extend({
  /** No dump restores a database without tables, although it can have extensions and the jobs of pg_cron. */
  tableless: z.array(
    z.object({
      database: z.string(),
      extensions: z.array(z.object({ name: z.string(), schema: z.string() })),
      jobs: z.array(z.unknown()),
    }),
  ),
});
export type StoredSettings = z.infer<typeof StoredSettings>;

export function readStoredSettings(text = ''): StoredSettings | undefined {
  return StoredSettings.safeParse(attempt((): unknown => JSON.parse(text))).data;
}
