import type { NetworkStatus } from '../../../contract/key-register.ts';
import type { NewEvent } from '../../audit-log/journal/journal.ts';
import type { CeremonyRequest } from './ceremony-view.ts';
import { withoutAddresses } from './network.ts';
import { currentGeneration, type KeyVersion } from './register-state.ts';
import { type KeyRegisterHost, toKeyEvent } from './register.ts';

/** Bringing several shares together counts as a ceremony. Its start is recorded before the first share is checked. */
export function recordCeremonyStart(
  { journal }: KeyRegisterHost,
  version: KeyVersion,
  { id, key, purpose, goal, witnesses, operator, network }: CeremonyRequest & { id: string; network: NetworkStatus },
  before: readonly NewEvent[] = [],
): void {
  const started = toKeyEvent('escrow.ceremony', {
    id,
    key,
    version: version.version,
    generation: currentGeneration(version).generation,
    purpose,
    goal,
    witnesses: [...witnesses],
    by: operator ?? 'not specified',
    network: { off: network.off, words: withoutAddresses(network).words },
  });
  journal.appendAll([...before, started]);
}
