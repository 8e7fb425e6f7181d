/**
 * Maps step IDs from earlier runbook versions (`yaml former-ids`), so that answers files keep working after a rewrite.
 */
import { pathInScope, type RunPlan, runbookOf } from '../state/plan.ts';
import type { FormerIds } from '../../../../contract/runbook.ts';
import { idOfListed } from '../../../runbooks/system-file/rebuild/listed-steps.ts';
import { isRebuild } from '../../../../contract/step.ts';

/** Returns the current path of a step, or null if it was removed. Unknown paths are returned unchanged. */
export function currentStepPath(plan: RunPlan, path: string): string | null {
  const found = follow(plan, '', path);
  if (found === null || plan.byPath.has(found)) return found;
  // One answers file serves all systems of a server, and its jobs have no cutover.
  if (path === 'cutover' && isRebuild(plan)) return null;
  const listed = found.replace(/[^/]+$/u, idOfListed);
  return plan.byPath.has(listed) ? listed : path;
}

function follow(plan: RunPlan, scope: string, path: string): string | null {
  if (plan.byPath.has(pathInScope(scope, path))) return pathInScope(scope, path);
  const renamed = rename(runbookOf(plan, scope).former ?? {}, path);
  if (renamed === null) return null;
  const [first = '', ...below] = renamed.split('/');
  const call = pathInScope(scope, first);
  return below.length > 0 && plan.byPath.get(call)?.block.kind === 'call'
    ? follow(plan, call, below.join('/'))
    : pathInScope(scope, renamed);
}

/** An exact match takes precedence, then the longest `call/*` pattern. */
function rename({ renamed = {}, removed = [] }: FormerIds, path: string): string | null {
  const entries = new Map<string, string | null>([
    ...Object.entries(renamed),
    ...removed.map((id) => [id, null] as const),
  ]);
  const exact = entries.get(path);
  if (exact !== undefined) return exact;
  for (let cut = path.lastIndexOf('/'); cut > 0; cut = path.lastIndexOf('/', cut - 1)) {
    const target = entries.get(`${path.slice(0, cut)}/*`);
    if (target === undefined) continue;
    const rest = path.slice(cut + 1);
    // The called steps were inlined into this runbook, so their former IDs are in this map too.
    if (target === '*') return rename({ renamed, removed }, rest);
    return target === null ? null : target.replace('*', rest);
  }
  return path;
}
