/** SSH host keys that users have accepted on this laptop. They are stored only in the journal. */
import { EngineError } from '../../../contract/errors.ts';
import { HostKey } from '../../../contract/host-key.ts';
import type { Journal, JournalReader } from './journal.ts';

const ACCEPTED = 'host.accepted';

/** The reader returns the latest key of each host, whether it was accepted during a run or not. */
export function createHostKeyReader(journal: Pick<JournalReader, 'events' | 'head'>): () => HostKey[] {
  const keys = new Map<string, HostKey>();
  let after = 0;
  return () => {
    const until = journal.head.size;
    for (const { data } of journal.events({ after, until, types: [ACCEPTED] })) {
      const key = HostKey.parse(data);
      keys.set(key.host, key);
    }
    after = until;
    return [...keys.values()];
  };
}

/** Like `createHostKeyReader`, for a single read. */
export function readHostKeys(journal: Pick<JournalReader, 'events'>): HostKey[] {
  const keys = Array.from(journal.events({ types: [ACCEPTED] }), ({ data }) => HostKey.parse(data));
  return [...new Map(keys.map((key) => [key.host, key])).values()];
}

/**
 * Accepts a host key outside a run.
 * @throws EngineError `usage` if the name is missing
 */
export function acceptHostKey(journal: Journal, key: HostKey, said: { by: string; unattended: boolean }): void {
  const by = said.by.trim();
  if (by === '')
    throw new EngineError('usage', 'A name is required to accept the host key.', {
      hint: 'Provide your name. It is recorded in the audit log.',
    });
  const actor = said.unattended ? 'unattended' : `person/${by}`;
  journal.append({ type: ACCEPTED, run: null, actor, data: { ...key, by, unattended: said.unattended } });
}
