/** Tells a rebuild which other namespaces are rebuilt with it, and under which names. */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import { parseHostMap } from '../../../rebuild/addresses.ts';
import { sandboxName } from '../../../runbooks/system-file/resolved-targets.ts';
import { namespaceOf } from './cluster.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

const Neighbour = z.object({
  system: z.string(),
  /** Its namespace in production, and in the sandbox. */
  old: z.string(),
  now: z.string(),
  is_controller: z.boolean(),
  /** It has passed its rehearsal, and is still up. */
  is_running: z.boolean(),
});
export type Neighbour = z.infer<typeof Neighbour>;

/** Returns the dependencies and the dependents of a system in a joint rehearsal. */
export function neighboursOf({ values, settings }: Pick<RebuildContext, 'values' | 'settings'>): Neighbour[] {
  const text = values[`scratch.${sandboxName(settings.on)}.neighbours`] ?? '';
  return z.array(Neighbour).safeParse(parseJson(text)).data ?? [];
}

/** In a live rebuild, the parameter addresses names each other namespace that was renamed, as in db.svc=db-2.svc. */
export function renamedNamespaces(context: RebuildContext): Map<string, string> {
  const own = namespaceOf(context.snapshot()).namespace;
  const names = new Map<string, string>();
  for (const pair of Object.entries(parseHostMap(readValue(context.values, 'address_map')) ?? {})) {
    const [, old, now] = /^([\w-]+)\.svc=([\w-]+)\.svc$/u.exec(pair.join('=')) ?? [];
    if (old !== undefined && now !== undefined) names.set(old, now);
  }
  for (const { old, now } of neighboursOf(context)) names.set(old, now);
  names.set(own, context.kube.namespace);
  return new Map([...names].filter(([old, now]) => old !== now));
}
