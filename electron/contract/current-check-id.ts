/** Check ids of earlier versions of a runbook (`former.yaml`), so that command lines and files outlive a rewrite. */
import type { Runbook } from './runbook.ts';

type Named = Pick<Runbook, 'checks' | 'former'>;

/** Today's id goes before a former one. An id that nobody knows comes back as it is. */
export function currentCheckId({ checks, former }: Named, id: string): string {
  const has = (wanted: string): boolean => checks.some((check) => check.id === wanted);
  const renamed = Object.entries(former?.checks ?? {}).find(([old]) => old === id)?.[1];
  return renamed !== undefined && !has(id) && has(renamed) ? renamed : id;
}

/** Today's id of a check, then its former ones. */
export function allIdsOfCheck(runbook: Named, id: string): string[] {
  const former = Object.keys(runbook.former?.checks ?? {});
  return [id, ...former.filter((old) => old !== id && currentCheckId(runbook, old) === id)];
}

/** A section of an answers file under today's ids. An answer under today's id goes before one under a former id. */
export function withCurrentCheckIds<T>(runbook: Named, section: Readonly<Record<string, T>> = {}): Record<string, T> {
  return Object.fromEntries(
    Object.entries(section).map(([id, answer]) => {
      const now = currentCheckId(runbook, id);
      return [now, section[now] ?? answer];
    }),
  );
}
