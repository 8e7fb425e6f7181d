/**
 * Runbooks parsed at build time. The build (scripts/vite.engine.config.ts) replaces this module with the result of
 * `prepareRunbooks` for `runbooks/`. When run from source, the cache is empty and every file is parsed.
 */
export function preparedRunbooks(): Buffer {
  return Buffer.alloc(0);
}
