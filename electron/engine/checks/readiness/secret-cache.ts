/** Caches user-provided secrets between check runs, keyed by runbook and name. They are never written to disk. */
import type { SecretSpec } from '../../../contract/front-matter.ts';
import { storeSecret } from '../../audit-log/credentials/obtain-secret.ts';
import { copySecrets, createSecretStore } from '../../base/secrets/secret-store.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';

export interface SecretCache {
  /**
   * Takes ownership of `bytes` and wipes them.
   * @param source `prompt`, or the ceremony that released the secret.
   * @throws EngineError from `storeSecret`. No secret with that name remains cached in that case.
   */
  keep(runbook: string, name: string, spec: SecretSpec, bytes: Uint8Array, source: string): void;
  /** Returns the names in insertion order. */
  names(runbook: string): string[];
  /** If `name` is omitted, wipes all of the runbook's secrets. */
  forget(runbook: string, name?: string): void;
  forgetAll(): void;
  /** Returns a store with copies of the secrets for one check run, which may add more. The caller must wipe it. */
  storeForCheck(runbook: string): SecretStore;
}

export function createSecretCache(): SecretCache {
  const stores = new Map<string, SecretStore>();
  const of = (runbook: string): SecretStore => {
    const store = stores.get(runbook) ?? createSecretStore();
    stores.set(runbook, store);
    return store;
  };
  return {
    keep(runbook, name, spec, bytes, source) {
      storeSecret(name, spec, bytes, source, of(runbook));
    },
    names: (runbook) =>
      of(runbook)
        .all()
        .map(({ name }) => name),
    forget(runbook, name) {
      if (name === undefined) of(runbook).forgetAll();
      else of(runbook).forget(name);
    },
    forgetAll() {
      for (const store of stores.values()) store.forgetAll();
    },
    storeForCheck: (runbook) => copySecrets(of(runbook)),
  };
}
