/** Loads a secret into the store from the first source that has it, or from user input. */
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import type { SecretSource, SecretSpec } from '../../../contract/front-matter.ts';
import type { RecoveryKeyAccess, RecoveryKeyRequest } from './recovery-key-access.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';
import { requireFingerprint } from '../../base/secrets/fingerprint.ts';
import { readSecretSource, type SecretSourceResult, type SecretSourceContext } from './read-source.ts';
import type { SecretHandle, SecretStore } from '../../base/secrets/secret.ts';

const KIT = 'recovery kit';

/** `tried` lists each source and why it failed. `prompt` is true if the user may be prompted. */
export type ObtainedSecret =
  | { kind: 'found'; secret: SecretHandle }
  | { kind: 'missing'; tried: Extract<SecretSourceResult, { kind: 'absent' }>[]; prompt: boolean };

export interface ObtainContext extends SecretSourceContext {
  store: SecretStore;
  /** The runbook that declares the secret. Without it, the imported kit is not tried. */
  runbook?: { id: string; system: string };
  /** Services that are down. Sources that depend on one of them are skipped. */
  dead: readonly string[];
  /** Access to recovery keys. Without it, escrow sources report the secret as absent. */
  escrow?: { access: Pick<RecoveryKeyAccess, 'obtain'>; wish: Omit<RecoveryKeyRequest, 'secret'> };
}

/**
 * Tries the sources in order, and then the imported kit. A secret that is already in the store is not fetched again.
 * @throws EngineError `bad` if the value does not match the fingerprint, or `refused` if it is too short
 */
export async function obtainSecret(name: string, spec: SecretSpec, context: ObtainContext): Promise<ObtainedSecret> {
  const kept = context.store.get(name);
  if (kept !== null) return { kind: 'found', secret: kept };
  const tried: Extract<SecretSourceResult, { kind: 'absent' }>[] = [];
  for (const source of spec.sources) {
    if (source === 'prompt') continue;
    const answer = await ask(name, source, context);
    if (answer.kind === 'found')
      return { kind: 'found', secret: storeSecret(name, spec, answer.bytes, answer.source, context.store) };
    tried.push(answer);
  }
  const carried = context.runbook && (await context.keychain.kit?.readSecret(context.runbook, name));
  // The kit has the exact value, which must not be trimmed again.
  if (carried?.kind === 'found')
    return { kind: 'found', secret: storeSecret(name, { ...spec, binary: true }, carried.bytes, KIT, context.store) };
  if (carried !== undefined && 'why' in carried)
    tried.push({ kind: 'absent', source: KIT, why: carried.why ?? 'locked' });
  return { kind: 'missing', tried, prompt: spec.sources.includes('prompt') };
}

/**
 * Stores a value from a source or from the user (with `source` set to "prompt"), and zeroes `bytes`. Unless the secret
 * is binary, a byte order mark and one trailing newline are stripped, and UTF-16 is converted to UTF-8.
 * @throws EngineError `bad` or `refused`, in which case nothing is stored
 */
export function storeSecret(
  name: string,
  spec: SecretSpec,
  bytes: Uint8Array,
  source: string,
  store: SecretStore,
): SecretHandle {
  try {
    const value = spec.binary === true ? bytes : normalizeSecret(bytes);
    const secret = store.put(name, value, source, { mayUseEnv: !isEscrowed(spec) });
    if (spec.fingerprint !== undefined) requireFingerprint(secret, spec.fingerprint);
    return secret;
  } catch (error) {
    store.forget(name);
    throw error;
  } finally {
    bytes.fill(0);
  }
}

/** A recovery key needs more protection than a password, regardless of which source provided it. */
function isEscrowed(spec: SecretSpec): boolean {
  return escrowSourcesOf(spec).some(({ vault }) => vault === undefined);
}

async function ask(
  name: string,
  source: Exclude<SecretSource, 'prompt'>,
  context: ObtainContext,
): Promise<SecretSourceResult> {
  const down = (source.needs_alive ?? []).find((needed) => context.dead.includes(needed));
  if (down !== undefined)
    return { kind: 'absent', source: Object.keys(source)[0] ?? 'source', why: `it depends on ${down}, which is down` };
  if ('escrow' in source) {
    const { escrow } = context;
    return escrow === undefined
      ? { kind: 'absent', source: `escrow ${source.escrow}`, why: 'key escrow is not available here' }
      : escrow.access.obtain(source.escrow, { ...escrow.wish, secret: name, vault: source.vault });
  }
  return readSecretSource(source, context);
}
