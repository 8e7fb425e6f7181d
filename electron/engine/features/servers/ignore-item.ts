/** A person can decide, with a reason, that something on a server needs no protection. */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';

const IGNORED = 'inventory.ignored';
const REOPENED = 'inventory.reopened';
const MAX_REASON = 500;

const Recorded = z.object({ item: z.string(), reason: z.string().default('') });

interface IgnoreRequest {
  server: string;
  item: string;
  /** Null lists the item as not protected again. */
  reason: string | null;
  by: string;
}

/** @throws EngineError `usage` */
export function requireReason(typed: string): string {
  const reason = typed.trim();
  if (reason !== '' && reason.length <= MAX_REASON) return reason;
  throw new EngineError('usage', `The reason must have 1 to ${MAX_REASON} characters.`, {
    hint: 'Say why the item does not have to be recovered.',
  });
}

/** @throws EngineError `usage` if the reason is empty or too long */
export function ignoreItem({ journal }: { journal: Journal }, { server, item, reason, by }: IgnoreRequest): void {
  const data = { server, item, by, ...(reason !== null && { reason: requireReason(reason) }) };
  journal.append({ type: reason === null ? REOPENED : IGNORED, run: null, actor: `person/${by}`, data });
}

/** Returns the reason for each ignored item, keyed by its id. */
export function readIgnored(journal: Pick<JournalReader, 'events'>, server: string): Map<string, string> {
  const reasons = new Map<string, string>();
  for (const { type, data } of journal.events({ types: [IGNORED, REOPENED] })) {
    if (data['server'] !== server) continue;
    const { item, reason } = Recorded.parse(data);
    if (type === IGNORED) reasons.set(item, reason);
    else reasons.delete(item);
  }
  return reasons;
}

/**
 * Accepts an id such as port:9000, or what follows its colon.
 * @throws EngineError `not-found` unless exactly one item has that name.
 */
export function requireItem<Item extends { id: string }>(items: readonly Item[], name: string): Item {
  const [item, second] = items.filter(({ id }) => id === name || id.slice(id.indexOf(':') + 1) === name);
  if (item !== undefined && second === undefined) return item;
  if (second !== undefined)
    throw new EngineError('usage', `Several items are named ${name}.`, {
      hint: 'Use the full id. If several servers have it, add --server.',
    });
  throw new EngineError('not-found', `No unprotected or ignored item is named ${name}.`, {
    hint: `Use one of: ${items.map(({ id }) => id).join(', ') || 'none'}.`,
  });
}
