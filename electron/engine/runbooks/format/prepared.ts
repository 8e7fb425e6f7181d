/**
 * Runbooks parsed at build time. The build (scripts/vite.engine.config.ts) replaces this module with the result of
 * `prepareRunbooks` for `runbooks/`. When run from source, the cache is empty and every file is parsed.
 */
import type { RunbookReadResult } from './parse.ts';

/** Keyed by the hex SHA-256 of the file. Paths are empty, because identical content can be stored anywhere. */
export type PreparedRunbooks = Readonly<Record<string, RunbookReadResult>>;

export function preparedRunbooks(): PreparedRunbooks {
  return {};
}
