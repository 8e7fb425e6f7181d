/** What the checks of a system remember between runs. It contains names and results, never data or secrets. */
import { join } from 'node:path';
import { z } from 'zod';
import { ProbeResult } from '../../../contract/readiness.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { systemFolder } from '../store/paths.ts';

const NOTES = {
  /** The columns that a master key has decrypted. If no key does later, the key is wrong and not the cipher unknown. */
  'encrypted-columns': z.array(z.string()),
  /** The PostgreSQL extensions in each image, by image id. */
  extensions: z.record(z.string(), z.array(z.string())),
  /** When the files with the secrets of the first snapshot were last written in production. */
  'secrets-written': z.object({
    snapshot: z.string(),
    secrets: z.array(z.object({ name: z.string(), at: z.number(), installed_at: z.number().optional() })),
  }),
  /** The encrypted columns that the reason in `master_key.none` covers. */
  'excused-columns': z.object({ reason: z.string(), columns: z.array(z.string()) }),
  /** The last test of a master key that only the custodians can provide. */
  'master-key-test': z.object({
    secret: z.string(),
    at: z.iso.datetime(),
    outcome: ProbeResult.shape.outcome,
    text: z.string(),
  }),
  /** The last result of the Keys check that had the snapshot key. */
  keys: z.object({
    at: z.iso.datetime(),
    /** A digest of everything apart from the secrets that the result depends on. */
    settings: z.string(),
    private_digest: z.string(),
    hints: z.string().nullable(),
    outcome: ProbeResult.shape.outcome,
    summary: z.string(),
  }),
};
type Notes = { [Name in keyof typeof NOTES]: z.infer<(typeof NOTES)[Name]> };
const SCHEMAS: { [Name in keyof Notes]: z.ZodType<Notes[Name]> } = NOTES;

export class CheckNotes {
  readonly #folder: string;

  constructor(dataDir: string, system: string) {
    this.#folder = systemFolder(dataDir, system);
  }

  read<Name extends keyof Notes>(name: Name): Notes[Name] | undefined {
    return SCHEMAS[name].safeParse(parseJson(tryReadText(this.#pathOf(name)) ?? '')).data;
  }

  /** A full or read-only disk must not change the result of a check. */
  write<Name extends keyof Notes>(name: Name, value: Notes[Name]): void {
    attempt(() => writeFileDurably(this.#pathOf(name), `${JSON.stringify(value)}\n`));
  }

  #pathOf(name: string): string {
    return join(this.#folder, `checked-${name}.json`);
  }
}
