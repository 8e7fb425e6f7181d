/** Records when each finding opened and ended. A test result only has the time of the latest test. */
import { z } from 'zod';
import { type Finding, keyOf } from '../../contract/findings.ts';
import type { Journal, JournalReader } from '../audit-log/journal/journal.ts';

const CHANGED = 'nightly.findings';
/** An entry of the audit log has a size limit. */
const KEYS_PER_ENTRY = 25;

const Change = z.object({ keys: z.array(z.string()), is_open: z.boolean() });

/** Keyed by `keyOf`. */
export type FirstSeen = ReadonlyMap<string, string>;

export function readFirstSeen(journal: Pick<JournalReader, 'events'>): FirstSeen {
  const seen = new Map<string, string>();
  for (const { data, wall } of journal.events({ types: [CHANGED] })) {
    const { keys, is_open } = Change.parse(data);
    for (const key of keys) {
      if (is_open) seen.set(key, wall);
      else seen.delete(key);
    }
  }
  return seen;
}

export function recordOpenFindings(journal: Journal, open: readonly Finding[]): void {
  const before = new Set(readFirstSeen(journal).keys());
  const now = new Set(open.map(keyOf));
  const record = (keys: string[], is_open: boolean): void => {
    while (keys.length > 0)
      journal.append({
        type: CHANGED,
        run: null,
        actor: 'engine',
        data: { keys: keys.splice(0, KEYS_PER_ENTRY), is_open },
      });
  };
  const opened = [...now].filter((key) => !before.has(key));
  const ended = [...before].filter((key) => !now.has(key));
  record(opened, true);
  record(ended, false);
}

export function withFirstSeen(findings: readonly Finding[], seen: FirstSeen): Finding[] {
  return findings.map((finding) => {
    const first = seen.get(keyOf(finding));
    if (first === undefined) return finding;
    return finding.since === null || first < finding.since ? { ...finding, since: first } : finding;
  });
}
