/** Fetches a step's secrets from the runbook's sources, in order. The operator must supply any that remain. */
import { type EscrowSource, escrowSourcesOf } from '../../../../contract/front-matter.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { SecretSource, SecretSpec } from '../../../../contract/front-matter.ts';
import type { StepState } from '../state/state.ts';
import { runbookOf } from '../state/plan.ts';
import { storeSecret, obtainSecret } from '../../../audit-log/credentials/obtain-secret.ts';
import type { RecoveryKeyRequest } from '../../../audit-log/credentials/recovery-key-access.ts';
import type { SecretHandle } from '../../../base/secrets/secret.ts';
import type { RunContext } from './run-context.ts';
import { fillWithVariables, findFrozenRunbook } from '../rules/template-variables.ts';
import { findStepSecrets, selectPrograms } from './programs.ts';

/** A secret that is not declared in the front matter can only be supplied at a prompt. */
const PROMPT_ONLY: SecretSpec = { sources: ['prompt'] };

export function findSecretSpec(context: RunContext, { plan }: StepState, name: string): SecretSpec {
  return runbookOf(context.runState.plan, plan.scope).front.secrets?.[name] ?? PROMPT_ONLY;
}

/**
 * Fetches the secrets from their sources.
 * @param options.recordSource Whether to journal the source of each secret. A `secret` step does this itself.
 * @returns True if a secret must be entered manually, in which case the step waits for it.
 * @throws EngineError `bad` for a fingerprint mismatch, `refused` if a value is too short.
 */
export async function isSecretMissing(
  context: RunContext,
  step: StepState,
  names = findStepSecrets(step.plan.block, selectPrograms(context.runState, step).stages),
  options: { recordSource: boolean } = { recordSource: true },
): Promise<boolean> {
  for (const name of new Set(names)) {
    if (context.secrets.get(name) !== null) continue;
    const secret = await fetchFromSources(context, step, name);
    if (secret === null) {
      await context.record(() => [
        { type: 'step.waiting', data: { step: step.plan.path, for: 'secret', detail: name } },
      ]);
      return true;
    }
    const { source, length } = secret;
    if (options.recordSource)
      await context.record(() => [
        { type: 'step.secret', data: { step: step.plan.path, name, source, length, fingerprint: null } },
      ]);
  }
  return false;
}

/** Returns null if the secret must be entered manually. */
export async function fetchFromSources(
  context: RunContext,
  step: StepState,
  name: string,
): Promise<SecretHandle | null> {
  const held = context.secrets.get(name);
  if (held !== null) return held;
  const obtained = await obtainSecret(name, filledSpec(context, step, findSecretSpec(context, step, name)), {
    store: context.secrets,
    runbook: runbookOf(context.runState.plan, step.plan.scope).front,
    dead: context.runState.dead,
    keychain: context.keychain,
    processEnv: context.processEnv,
    folder: findFrozenRunbook(context.runState, step.plan.scope).folder,
    ...(context.escrow === null ? {} : { escrow: { access: context.escrow, wish: escrowRequestOf(context, step) } }),
  });
  context.secretsChanged();
  return obtained.kind === 'missing' ? null : obtained.secret;
}

/** An exercise stops at an invalid share to expose the problem. A live recovery continues with the valid shares. */
function escrowRequestOf(context: RunContext, step: StepState): Omit<RecoveryKeyRequest, 'secret'> {
  return {
    for: `run ${context.id}, step ${step.plan.path}`,
    run: context.id,
    mode: context.runState.mode === 'live' ? 'live' : 'drill',
  };
}

export const findEscrowSource = (context: RunContext, step: StepState, name: string): EscrowSource | undefined =>
  escrowSourcesOf(filledSpec(context, step, { sources: escrowSourcesOf(findSecretSpec(context, step, name)) }))[0];

/**
 * Reconstructs an escrowed secret from the share files that the user specifies.
 * @throws EngineError `refused` if the secret is not escrowed. Share errors are thrown by `RecoveryKeyAccess`.
 */
export async function obtainFromShares(
  context: RunContext,
  step: StepState,
  name: string,
  shares: { files: readonly string[]; typed?: readonly string[] | undefined; passphrase?: Uint8Array | undefined },
): Promise<{ bytes: Uint8Array; source: string }> {
  const { escrow: key, vault } = findEscrowSource(context, step, name) ?? {};
  if (context.escrow === null || key === undefined)
    throw new EngineError('refused', `Secret ${name} is not escrowed and cannot be reconstructed from shares.`, {
      hint: 'Enter the value directly. The runbook defines no `escrow` source for this secret.',
    });
  const answer = await context.escrow.obtain(key, {
    ...escrowRequestOf(context, step),
    secret: name,
    vault,
    typed: shares.typed,
    // Without any share, the key comes from an earlier step or from the share folder.
    ...(shares.files.length + (shares.typed?.length ?? 0) > 0 && { files: shares.files }),
    ...(shares.passphrase === undefined ? {} : { passphrase: shares.passphrase }),
  });
  if (answer.kind === 'absent')
    throw new EngineError('refused', `Key ${key} could not be recovered from escrow: ${answer.why}.`, {
      hint: 'Collect more shares, or provide the key as a file.',
    });
  return answer;
}

function filledSpec(context: RunContext, step: StepState, spec: SecretSpec): SecretSpec {
  const names = context.templateVariables(step.plan.scope);
  return {
    ...spec,
    sources: spec.sources.map((source): SecretSource => {
      if (source === 'prompt') return source;
      if ('file' in source) return { ...source, file: fillWithVariables(source.file, names, 'path') };
      if (!('escrow' in source) || source.vault === undefined) return source;
      return { ...source, vault: { ...source.vault, path: fillWithVariables(source.vault.path, names, 'text') } };
    }),
  };
}

/** Stores a secret supplied by the user or by a command. Throws like `isSecretMissing`. */
export function storeGivenSecret(
  context: RunContext,
  step: StepState,
  name: string,
  bytes: Uint8Array,
  source: string,
): SecretHandle {
  try {
    return storeSecret(name, findSecretSpec(context, step, name), bytes, source, context.secrets);
  } finally {
    context.secretsChanged();
  }
}
