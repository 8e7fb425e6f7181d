import { useEngineEvents, useQuery } from '../../engine-context.ts';

/** The engine keeps the restore, so every screen, and a window that was opened again, finds it. */
export function useActivity() {
  const query = useQuery('prove.activity', {});
  useEngineEvents(({ event }) => event === 'prove.changed' && query.reload());
  return { activity: query.result?.activity ?? null, isLoaded: query.result !== null, error: query.error };
}
