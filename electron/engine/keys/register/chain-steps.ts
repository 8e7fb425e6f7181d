/** Adds the links between a key and a backup to the results of its test. */
import type { ChainStep, SampleTest } from '../../../contract/key-register.ts';
import type { StoredLocation, CopyPosition, TriedKey } from './backup-access.ts';
import type { KeyVersion, RegisteredKey } from './register-state.ts';
import { hasSharesOf } from './replaced-keys.ts';

export function afterSteps(steps: readonly ChainStep[], { copies, warnings }: TriedKey): TriedKey {
  return { copies: copies.map((copy) => ({ ...copy, via: [...steps, ...(copy.via ?? [])] })), warnings };
}

/** The last step has failed, so the backup was not reached. */
export function endOfChain(via: ChainStep[], { at }: StoredLocation, positions: readonly CopyPosition[]): TriedKey {
  const { name = '', verdict = 'cannot-tell', detail = '' } = via.at(-1) ?? {};
  const result = { name: at, kind: 'none', verdict, strength: 'none', detail: `${name}: ${detail}`, via } as const;
  return { copies: positions.map((which) => ({ ...result, which })), warnings: [] };
}

/** After a rekey, the new unseal keys cannot open the older snapshots. That is no fault while the old ones are kept. */
export function withoutOlderSeals(
  { versions }: RegisteredKey,
  { version }: KeyVersion,
  proofs: readonly SampleTest[],
): { proofs: SampleTest[]; warnings: string[] } {
  const kept = versions.filter((one) => one.version < version && one.retired === null);
  const openerOf = ({ which, seal }: SampleTest): KeyVersion | undefined =>
    which === 'oldest' ? kept.find((one) => seal !== undefined && hasSharesOf(one, seal)) : undefined;
  return {
    proofs: proofs.filter((proof) => openerOf(proof) === undefined),
    warnings: proofs.flatMap((proof) => {
      const opener = openerOf(proof);
      return opener === undefined
        ? []
        : `The oldest backup, ${proof.name}, needs the shares of version ${opener.version}`;
    }),
  };
}
