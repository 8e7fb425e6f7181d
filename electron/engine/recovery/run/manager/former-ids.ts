/** Step ids of earlier versions of a runbook (`yaml former-ids`), so that answers files outlive a rewrite. */
import { pathInScope, type RunPlan, runbookOf } from '../../../../contract/run/plan.ts';
import type { FormerIds } from '../../../../contract/runbook.ts';

/** Today's path of a step; null when the step was removed. A path that nobody knows comes back as it is. */
export function currentStepPath(plan: RunPlan, path: string): string | null {
  const found = follow(plan, '', path);
  return found === null || plan.byPath.has(found) ? found : path;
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

/** The exact name counts first, then the longest `call/*`. */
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
    // The steps of a call became the runbook's own: their former ids are here too.
    if (target === '*') return rename({ renamed, removed }, rest);
    return target === null ? null : target.replace('*', rest);
  }
  return path;
}
