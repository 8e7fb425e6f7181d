/** Pins tools by digest. A pinned tool must have that digest, even if a runbook would accept other versions. */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { PinnedTool } from '../../../contract/kit.ts';
import type { Journal, JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { hashFile } from '../../base/files/hash-file.ts';

export const KIT_PINNED = 'kit.pinned';

const Pinned = PinnedTool.omit({ at: true });

/** Keyed by tool name. The latest pin for a tool wins. */
export type PinnedTools = ReadonlyMap<string, PinnedTool>;

export function reducePinEvents(events: Iterable<JournalEvent>, from: PinnedTools = new Map()): PinnedTools {
  const pins = new Map(from);
  for (const event of events)
    if (event.type === KIT_PINNED)
      pins.set(Pinned.parse(event.data).tool, { ...Pinned.parse(event.data), at: event.wall });
  return pins;
}

export function readPinnedTools(journal: Pick<JournalReader, 'events'>): PinnedTools {
  return reducePinEvents(journal.events({ types: [KIT_PINNED] }));
}

const ToolName = z.string().regex(/^[^\s/\\]+$/u);

/**
 * Atomically pins the programs currently found in the toolbox or on the PATH of `env`.
 * @throws EngineError `usage` if a path is given, or `not-found` if a program is missing.
 */
export async function pinTools(
  journal: Journal,
  tools: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<PinnedTool[]> {
  const found = await Promise.all(
    tools.map(async (tool) => {
      if (!ToolName.safeParse(tool).success)
        throw new EngineError('usage', `"${tool}" is not a valid program name.`, {
          hint: 'Specify the program name without a path, for example pg_restore.',
        });
      const path = findProgramPath(tool, env);
      if (path === null)
        throw new EngineError('not-found', `${tool} was not found in the kit's toolbox or on the PATH.`, {
          hint: 'Install it, copy it to the toolbox folder in the data folder, or import a kit that contains it.',
        });
      return { tool, path, sha256: (await hashFile(path)).sha256 };
    }),
  );
  const events = journal.appendAll(found.map((data) => ({ type: KIT_PINNED, run: null, actor: 'engine', data })));
  return found.map((pin, index) => ({ ...pin, at: events[index]?.wall ?? '' }));
}
