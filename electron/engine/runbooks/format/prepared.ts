/**
 * Runbooks parsed at build time. The build (scripts/vite.engine.config.ts) replaces this module with the result of
 * `prepareRunbooks` for `runbooks/`. When run from source, the cache is empty and every file is parsed.
 */
import type { PreparedRunbooks } from './prepared-form.ts';

export function preparedRunbooks(): PreparedRunbooks {
  return {};
}
