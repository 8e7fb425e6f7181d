/**
 * Maps check ids from earlier runbook versions (`former.yaml`), so that existing commands and files still work after a
 * rewrite.
 */
import type { Runbook } from '../../../contract/runbook.ts';

type Named = Pick<Runbook, 'checks' | 'former'>;

/**
 * Resolves a former check id to the current one. Current ids take precedence, and unknown ids are returned unchanged.
 */
export function currentCheckId({ checks, former }: Named, id: string): string {
  const has = (wanted: string): boolean => checks.some((check) => check.id === wanted);
  const renamed = Object.entries(former?.checks ?? {}).find(([old]) => old === id)?.[1];
  return renamed !== undefined && !has(id) && has(renamed) ? renamed : id;
}

/** Returns the current id of a check, followed by its former ids. */
export function allIdsOfCheck(runbook: Named, id: string): string[] {
  const former = Object.keys(runbook.former?.checks ?? {});
  return [id, ...former.filter((old) => old !== id && currentCheckId(runbook, old) === id)];
}

/**
 * Re-keys a section of an answers file by current check id. An answer under the current id overrides one under a former
 * id.
 */
export function withCurrentCheckIds<T>(runbook: Named, section: Readonly<Record<string, T>> = {}): Record<string, T> {
  return Object.fromEntries(
    Object.entries(section).map(([id, answer]) => {
      const now = currentCheckId(runbook, id);
      return [now, section[now] ?? answer];
    }),
  );
}
