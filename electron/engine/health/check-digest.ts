import { hash } from 'node:crypto';
import type { ClientCheck } from '../../contract/health-checks.ts';

/** Identifies the results of a check. It stays the same if only the name, the times or the other systems change. */
export function digestOfCheck(check: ClientCheck): string {
  const { name: _name, within: _within, systems: _systems, safe: _safe, proposed: _proposed, ...essence } = check;
  return hash('sha256', JSON.stringify(essence, Object.keys(essence).toSorted())).slice(0, 16);
}
