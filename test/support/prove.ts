/** Runs `blackstart prove --json` and parses its output. */
import { z } from 'zod';
import { RestoreTest } from '../../electron/contract/restore-test.ts';
import { commandFolder, type CommandFolder } from './command-folder.ts';

const Answer = z.object({
  outcome: z.string(),
  proofs: z.tuple([RestoreTest], RestoreTest),
  errors: z.array(z.unknown()),
});
export type ProveAnswer = z.infer<typeof Answer> & { status: number | null; proof: RestoreTest };

export async function proveIn(place: CommandFolder, ...words: string[]): Promise<ProveAnswer> {
  const result = await place.run('prove', ...words, '--json');
  if (result.stdout === '') throw new Error(result.stderr);
  const answer = Answer.parse(result.json());
  return { ...answer, status: result.status, proof: answer.proofs[0] };
}

/** Like `proveIn`, but with a temporary data folder. */
export function proveOnce(env: Readonly<Record<string, string>>, ...words: string[]): Promise<ProveAnswer> {
  const place = commandFolder(env);
  return proveIn(place, ...words).finally(() => place.remove());
}

export function rowsOf({ tables }: RestoreTest): Record<string, number> {
  return Object.fromEntries(tables.map(({ name, rows }) => [name, rows]));
}
