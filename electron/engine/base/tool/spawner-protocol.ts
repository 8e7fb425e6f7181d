/** IPC messages between the engine and the spawner. */
import { z } from 'zod';

/** A request to spawn one program. The engine assigns the IDs and never reuses them. */
export const SpawnRequest = z
  .object({
    start: z.int(),
    program: z.string(), // An absolute path.
    arguments: z.array(z.string()),
    cwd: z.string(),
    env: z.record(z.string(), z.string()),
    /** Paths to open as file descriptors 0 to 2. Null means empty input. */
    stdin: z.string().nullable(),
    stdout: z.string(),
    stderr: z.string(),
  })
  .strict();
export type SpawnRequest = z.infer<typeof SpawnRequest>;

export const SpawnerNotice = z.union([
  z.object({ ready: z.literal(true) }).strict(),
  z.object({ started: z.int(), pid: z.int(), startTime: z.string().nullable() }).strict(),
  z.object({ refused: z.int(), code: z.string().nullable() }).strict(), // An errno such as ENOENT. Nothing was started.
  z.object({ ended: z.int(), exitCode: z.int().nullable(), signal: z.string().nullable() }).strict(),
]);
export type SpawnerNotice = z.infer<typeof SpawnerNotice>;
