/** Some extensions only work if the server loads them when it starts. */
import type { PostgresImage } from '../../../backups/servers/added-images.ts';

const PRELOADED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  timescaledb: {
    'timescaledb.max_background_workers': '0', // Retention policies would delete rows from an old backup.
    max_locks_per_transaction: '1024', // A query locks every chunk.
  },
  vchord: {},
  vectors: {},
  pg_search: {},
};

/** Returns the server settings for those that the image has. */
export function preloadSettings(image: PostgresImage | undefined): Record<string, string> {
  const present = Object.entries(PRELOADED).filter(([name]) => image?.extensions.includes(name));
  if (present.length === 0) return {};
  const settings = Object.fromEntries(present.flatMap(([, own]) => Object.entries(own)));
  return { ...settings, shared_preload_libraries: present.map(([name]) => name).join(',') };
}
