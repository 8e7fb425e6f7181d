/** Holds the secrets and host keys that one run of an incident was given, for the other runs that ask for the same. */
import { isAbsolute } from 'node:path';
import type { RunEvent } from '../../../contract/run/events.ts';
import type { StepState } from '../../recovery/run/state/state.ts';
import { nullIfRefused } from '../../../contract/errors.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import type { LiveRun } from '../../recovery/run/manager/live-run.ts';
import { findSecretSpec, storeGivenSecret } from '../../recovery/run/steps/obtain-secrets.ts';
import type { RepeatedAnswer } from './site-answers.ts';

/**
 * Two secrets are the same if they are stored in the same place. Their names, and the names of environment variables,
 * say nothing: each system has its own `db_password`.
 */
function identify(live: LiveRun, step: StepState, name: string): string | null {
  const places = findSecretSpec(live, step, name).sources.filter((source) => {
    if (source === 'prompt' || 'env' in source) return false;
    return !('file' in source) || (isAbsolute(source.file) && !source.file.includes('{{'));
  });
  return places.length === 0 ? null : JSON.stringify(places);
}

const holderOf = ({ id }: LiveRun, step: string): string => `${id} ${step}`;

export class SharedInputs {
  readonly #secrets = createSecretStore();
  /**
   * The steps that have had each secret's current value. If one of them asks again, that value was wrong. Parallel steps of
   * one run wait separately.
   */
  readonly #holders = new Map<string, Set<string>>();
  readonly #hostKeys = new Map<string, { fingerprint: string; by: string; unattended: boolean; runs: Set<string> }>();

  remember(live: LiveRun, { type, data }: RunEvent): void {
    if (type === 'host.accepted') {
      const known = this.#hostKeys.get(data.host);
      const runs = known?.fingerprint === data.fingerprint ? known.runs : new Set<string>();
      this.#hostKeys.set(data.host, { ...data, runs: runs.add(live.id) });
    }
    if (type !== 'step.secret') return;
    const step = live.runState.steps.get(data.step);
    const secret = live.secrets.get(data.name);
    const id = step === undefined ? null : identify(live, step, data.name);
    if (id === null || secret === null) return;
    const known = this.#secrets.get(id);
    if (known === null || Buffer.compare(known.bytes(), secret.bytes()) !== 0) {
      this.#secrets.put(id, Uint8Array.from(secret.bytes()), secret.source);
      this.#holders.set(id, new Set());
    }
    this.#holders.get(id)?.add(holderOf(live, data.step));
  }

  /** A secret is put into the run's store, because its event holds no value. */
  answer(live: LiveRun, step: StepState): RepeatedAnswer | null {
    if (step.waitingFor === 'secret') return this.#giveSecret(live, step, step.waitingDetail ?? '');
    const accepted = step.waitingFor === 'host-key' ? this.#hostKeys.get(step.hostKey?.host ?? '') : undefined;
    if (accepted === undefined || accepted.fingerprint !== step.hostKey?.fingerprint || accepted.runs.has(live.id))
      return null;
    const { fingerprint, by, unattended } = accepted;
    accepted.runs.add(live.id);
    return { by, unattended, command: { do: 'accept-host-key', step: step.plan.path, fingerprint } };
  }

  #giveSecret(live: LiveRun, step: StepState, name: string): RepeatedAnswer | null {
    const id = identify(live, step, name) ?? '';
    const holder = holderOf(live, step.plan.path);
    const secret = this.#secrets.get(id);
    const holders = this.#holders.get(id);
    if (secret === null || holders === undefined || holders.has(holder)) return null;
    holders.add(holder);
    const { source } = secret;
    // If the runbook's fingerprint does not match, the operator is asked.
    const stored = nullIfRefused(() => storeGivenSecret(live, step, name, Uint8Array.from(secret.bytes()), source));
    if (stored === null) return null;
    const { length } = stored;
    return { by: '', command: { do: 'secret', step: step.plan.path, name, source, length, fingerprint: null } };
  }

  forget(): void {
    this.#secrets.forgetAll();
    this.#holders.clear();
  }
}
