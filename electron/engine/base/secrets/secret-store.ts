/** In-memory secret store, keyed by name. Secrets are zeroed when they are removed. */
import { EngineError } from '../../../contract/errors.ts';
import { refuseShortSecret } from './create-redactor.ts';
import type { SecretHandle, SecretStore } from './secret.ts';

/** The store takes ownership of a secret: it copies the bytes and zeroes the caller's buffer. */
export function createSecretStore(): SecretStore {
  const handles = new Map<string, SecretHandle>();
  return {
    put(name, bytes, source, options = {}) {
      refuseShortSecret(name, bytes.length);
      handles.get(name)?.forget();
      const handle = holdSecret(name, bytes, source, options.mayUseEnv ?? true);
      handles.set(name, handle);
      return handle;
    },
    get: (name) => handles.get(name) ?? null,
    all: () => [...handles.values()],
    forget(name) {
      handles.get(name)?.forget();
      handles.delete(name);
    },
    forgetAll() {
      for (const handle of handles.values()) handle.forget();
      handles.clear();
    },
  };
}

/**
 * JavaScript cannot lock memory or rule out other copies. As a best effort, the secret is kept in one unpooled buffer
 * that does not appear when the handle is logged or inspected.
 */
function holdSecret(name: string, given: Uint8Array, source: string, mayUseEnv: boolean): SecretHandle {
  const held = Buffer.alloc(given.length);
  held.set(given);
  given.fill(0);
  let forgotten = false;
  return {
    name,
    length: held.length,
    source,
    mayUseEnv,
    bytes() {
      if (forgotten)
        throw new EngineError('not-found', `The secret ${name} is no longer in memory.`, {
          hint: 'Provide the secret again.',
        });
      return held;
    },
    forget() {
      held.fill(0);
      forgotten = true;
    },
  };
}

/** Returns an independent copy of the store. The caller must clear it with `forgetAll`. */
export function copySecrets(store: SecretStore): SecretStore {
  const copy = createSecretStore();
  for (const { name, bytes, source, mayUseEnv } of store.all())
    copy.put(name, Buffer.from(bytes()), source, { mayUseEnv });
  return copy;
}
