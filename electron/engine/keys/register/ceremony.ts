/**
 * Runs a key ceremony one custodian at a time: attendance, seal check, share entry, result, resealing and signatures.
 * Shares needed for a quorum are held in memory handles until the ceremony ends, and an L1 ceremony keeps none. An
 * unsplit key is a single item that is verified and tested on entry and never kept.
 */
import { capitalize, toSentence, iso } from '../../../contract/wording.ts';
import {
  type CeremonyView,
  type NetworkStatus,
  ONLINE_BECAUSE,
  type SealState,
  type ShareResult,
  type VerifiedShare,
} from '../../../contract/key-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { obtainKey } from '../quorum/ask-quorum.ts';
import type { ShareInput } from '../quorum/quorum.ts';
import { nameAttempt, slotOf, UNTOUCHED, type ShareStep, judgeEnteredShare } from './ceremony-share.ts';
import { hasFaultBeyondTypos, mergeFindings } from './ceremony-findings.ts';
import { recordCeremonyStart } from './ceremony-start.ts';
import { listStandInCanaries } from './ceremony-plan.ts';
import type { VerificationRequest } from './verified-shares.ts';
import { type CeremonyRequest, viewCeremony } from './ceremony-view.ts';
import { newVerificationId } from './enroll.ts';
import { type RegisteredKey, type KeyVersion, currentGeneration } from './register-state.ts';
import { inspectNetwork } from './network.ts';
import { requireDualControl } from './require-people.ts';
import { recordVerification, signVerification, type VerificationFindings } from './record-verification.ts';
import { toKeyEvent, requireKey, requireKeyVersion, type KeyRegisterHost } from './register.ts';
import { examineEnrolledKey, requireVerifiableOffline, toShareSet, wholeKeyResult } from './verify.ts';
import { isWholeKeyFormat } from '../../../contract/recovery-keys.ts';

/** Shares are wiped from memory after this much idle time. */
const IDLE_MS = 60 * 60_000;
const PHOTO_BYTES = 20 * 1024 * 1024;

export class Ceremony {
  readonly id: string;
  readonly #host: KeyRegisterHost;
  readonly #request: CeremonyRequest;
  readonly #version: KeyVersion;
  readonly #key: RegisteredKey;
  /** True if the key is not split. */
  readonly #whole: boolean;
  readonly #inspectNetwork: () => NetworkStatus;
  readonly #network: NetworkStatus;
  readonly #beganAt: string;
  readonly #steps = new Map<number, ShareStep>();
  readonly #kept: SecretStore = createSecretStore();
  #passphrase: Uint8Array | null = null;
  readonly #deviations: string[] = [];
  readonly #delivered: string[] = [];
  #findings: VerificationFindings | null = null;
  /** The last test of the key. Unlike `#findings`, it outlasts the entry of another share. */
  #lastTest: VerificationFindings | null = null;
  #state: CeremonyView['state'] = 'open';
  #idle = new AbortController();
  #busy = false;

  /**
   * Records the start of the ceremony in the journal.
   * @throws EngineError `not-found`, or `refused` if the key's policy is not met
   */
  constructor(
    host: KeyRegisterHost,
    request: CeremonyRequest,
    look: () => NetworkStatus = () => inspectNetwork(host.clock.now()),
  ) {
    this.#host = host;
    this.#request = request;
    this.#inspectNetwork = look;
    this.#key = requireKey(host.registerState(), request.key);
    this.#version = requireKeyVersion(this.#key, request.version);
    requireDualControl(host, request, this.#key, this.#version);
    const generation = currentGeneration(this.#version);
    requireVerifiableOffline(request.key, this.#version);
    this.#whole = isWholeKeyFormat(generation.enrolled.scheme);
    if (this.#whole && request.goal === 'L1')
      throw new EngineError(
        'refused',
        `Key ${request.key} was not split (${generation.enrolled.scheme}), so it has no shares to verify individually.`,
        { hint: 'Verify the key itself, or also test it against backups.' },
      );
    this.id = newVerificationId(host.clock.now());
    this.#network = look();
    this.#beganAt = iso(host.clock.now());
    const interrupted = [...host.registerState().openCeremonies.keys()].map((id) =>
      toKeyEvent('escrow.ceremony-ended', {
        id,
        how: 'interrupted',
        reason: 'Blackstart exited before the ceremony finished',
      }),
    );
    recordCeremonyStart(host, this.#version, { ...request, id: this.id, network: this.#network }, interrupted);
    for (const x of [...generation.shares.keys()].sort((a, b) => a - b)) this.#steps.set(x, { ...UNTOUCHED });
    this.#watchIdle();
  }

  get isOver(): boolean {
    return this.#state === 'finished' || this.#state === 'aborted';
  }

  recordBag(x: number, found: { bag: string | null; seal: SealState; photo: Uint8Array | null }): void {
    const step = this.#open(x);
    if (found.photo !== null && found.photo.length > PHOTO_BYTES)
      throw new EngineError('refused', 'The photo is larger than 20 MiB.', {
        hint: 'Use a smaller photo in which the seal number is readable.',
      });
    const stored = found.photo === null ? null : this.#host.journal.blobs.put(found.photo);
    const photo = stored === null ? step.photo : { sha256: stored.sha256, size: stored.size };
    this.#journal(x, 'bag', `bag ${found.bag ?? 'not specified'}, seal ${found.seal}`, {
      seal: found.seal,
      bag: found.bag,
      photo,
    });
    Object.assign(step, {
      state: 'bag',
      bag_found: found.bag,
      seal: found.seal,
      photo,
      out_at: step.out_at ?? this.#now(),
    });
    const expected = currentGeneration(this.#version).shares.get(x)?.custody?.bag ?? null;
    if (found.seal === 'broken' || found.seal === 'missing')
      this.#deviate(`The seal of ${this.#slot(x)} was ${found.seal}`);
    if (expected !== null && found.bag !== null && expected !== found.bag)
      this.#deviate(`${this.#slot(x)} was in bag ${found.bag}, but the register lists bag ${expected}`);
  }

  /** Verifies a share (L1) or an unsplit key (L3, and L4 if that is the goal). Always zeroes `bytes`. */
  async enterShare(x: number | null, bytes: Uint8Array, passphrase: Uint8Array | undefined): Promise<void> {
    try {
      await this.#exclusively(async () =>
        this.#whole ? this.#takeKey(x ?? 1, bytes, passphrase) : this.#takeShare(x, bytes, passphrase),
      );
    } finally {
      bytes.fill(0);
      passphrase?.fill(0);
    }
  }

  async #takeShare(expected: number | null, bytes: Uint8Array, passphrase: Uint8Array | undefined): Promise<void> {
    this.#requireOpen();
    const { findings } = await examineEnrolledKey(this.#host, {
      ...this.#asked(),
      sharesOnly: true,
      brought: { shares: [{ label: 'the share', bytes }] },
      passphrase,
    });
    const x = expected ?? this.#identify(findings.shares[0]);
    const step = this.#open(x);
    const { result, detail, isOther } = judgeEnteredShare(this.#version, x, findings.shares[0]);
    this.#journal(x, 'share', detail, { result: isOther ? 'not-entered' : result });
    step.isMixedUp = isOther;
    this.#showVerdict(x, step, result, detail);
    if (result === 'match' && this.#request.goal !== 'L1') this.#keep(x, bytes, passphrase);
    else this.#kept.forget(String(x));
    this.#findings = null;
    this.#state = 'open';
  }

  /** A sheet that matches no current share is recorded, but not against a custodian. */
  #identify(found: VerifiedShare | undefined): number {
    if (found?.result === 'match' && found.x !== null) return found.x;
    const detail = capitalize(toSentence(found?.detail ?? 'The share is unreadable'));
    if (found?.result !== 'unreadable') this.recordDeviation(`A sheet was rejected. ${detail}`);
    throw new EngineError('bad', detail, { hint: 'Enter the sheet again, or use another one.' });
  }

  async #takeKey(x: number, bytes: Uint8Array, passphrase: Uint8Array | undefined): Promise<void> {
    const step = this.#open(x);
    const { findings } = await examineEnrolledKey(this.#host, {
      ...this.#asked(),
      brought: { whole: bytes },
      ...this.#toDecrypt(),
      passphrase,
    });
    const { result, detail } = wholeKeyResult(findings.quorum);
    this.#journal(x, 'share', detail, { result });
    this.#journal(null, 'combined', findings.result, {});
    this.#showVerdict(x, step, result, detail);
    this.#findings = findings;
    this.#state = 'proven';
  }

  #showVerdict(x: number, step: ShareStep, result: ShareResult, found: string): void {
    const isLate = result === 'match' && step.tries > 0 && step.result !== 'match';
    const late = `matched on ${nameAttempt(step.tries + 1)}`;
    const detail = isLate ? `${found} It ${late}.` : found;
    if (isLate) this.#deviate(`${capitalize(this.#slot(x))} ${late}`);
    Object.assign(step, { state: 'verdict', result, detail, tries: step.tries + 1 });
  }

  #keep(x: number, bytes: Uint8Array, passphrase: Uint8Array | undefined): void {
    this.#kept.put(String(x), Buffer.from(bytes), 'ceremony');
    if (passphrase !== undefined) this.#passphrase = Uint8Array.from(passphrase);
  }

  recordNewBag(x: number, bag: string, seal: string | null): void {
    const step = this.#open(x);
    this.#journal(x, 'new-bag', `new bag ${bag}${seal === null ? '' : `, seal ${seal}`}`, { bag });
    Object.assign(step, { state: 'sealed', new_bag: bag, new_seal: seal, in_at: this.#now() });
  }

  skipShare(x: number, reason: string): void {
    const step = this.#open(x);
    this.#journal(x, 'left-out', reason, {});
    Object.assign(step, { state: 'left-out', result: 'not-entered', detail: reason });
    this.#kept.forget(String(x));
    this.#deviate(`${capitalize(this.#slot(x))} was skipped: ${reason}`);
  }

  recordDeviation(text: string): void {
    this.#requireOpen();
    this.#journal(null, 'deviation', text, {});
    this.#deviate(text);
  }

  /**
   * Runs L2 to L4.
   * @throws EngineError `refused` if too few shares have been entered
   */
  async testKey(): Promise<void> {
    await this.#exclusively(async () => {
      this.#requireOpen();
      if (this.#whole)
        throw new EngineError('refused', 'This key was not split. It is verified as soon as you enter it.', {
          hint: 'Enter the key.',
        });
      const { threshold } = currentGeneration(this.#version).enrolled;
      const inputs = this.#inputs();
      if (this.#request.goal === 'L1')
        throw new EngineError(
          'refused',
          'This ceremony verifies each share separately and does not reconstruct the key.',
          {
            hint: 'Finish this ceremony, then start a new one to reconstruct the key.',
          },
        );
      if (inputs.length < threshold)
        throw new EngineError('refused', `Not enough shares: ${inputs.length} entered, ${threshold} required.`, {
          hint: 'Continue with the next custodian.',
        });
      const { findings } = await examineEnrolledKey(this.#host, {
        ...this.#asked(),
        brought: { shares: inputs },
        ...this.#toDecrypt(),
        ...(this.#passphrase === null ? {} : { passphrase: this.#passphrase }),
      });
      this.#journal(null, 'combined', findings.result, {});
      this.#findings = findings;
      this.#lastTest = findings;
      this.#state = 'proven';
    });
  }

  /**
   * Writes the verification record.
   * @throws EngineError `refused` if nothing has been checked yet, or the goal requires a quorum that has not been
   * tested
   */
  finish(): void {
    this.#requireOpen();
    if (this.#request.goal !== 'L1' && this.#state !== 'proven')
      throw new EngineError(
        'refused',
        this.#whole ? 'The key has not been entered yet.' : 'The key has not been reconstructed yet.',
        {
          hint: `${this.#whole ? 'Enter the key' : 'Reconstruct the key'} first, or cancel the ceremony and give a reason.`,
        },
      );
    const touched = [...this.#steps.values()].filter(({ state }) => state !== 'waiting');
    if (touched.length === 0)
      throw new EngineError('refused', 'No shares have been checked yet, so there is nothing to record.', {
        hint: 'Check a share first, or cancel the ceremony.',
      });
    const after = this.#inspectNetwork();
    if (this.#network.off !== after.off)
      this.#deviate(
        `The laptop was ${this.#network.off ? 'offline' : 'online'} at the start and ${after.off ? 'offline' : 'online'} at the end`,
      );
    const isExplained = this.#deviations.some((text) => text.startsWith(ONLINE_BECAUSE));
    if (!this.#network.off && !isExplained) this.#deviate('The laptop was not offline');
    recordVerification(this.#host, this.#allFindings(this.#findings), [
      toKeyEvent('escrow.ceremony-ended', { id: this.id, how: 'finished', reason: 'recorded' }),
    ]);
    this.#state = 'signing';
    this.#finishWhenSigned();
  }

  #allFindings(tested: VerificationFindings | null): VerificationFindings {
    const progress = { view: this.view(), version: this.#version, steps: this.#steps, deviations: this.#deviations };
    return mergeFindings(progress, tested);
  }

  /** @throws EngineError `refused` if the person is not the operator or a witness of this ceremony */
  async sign(person: string, passphrase: string, role: 'operator' | 'witness'): Promise<void> {
    if (this.#state !== 'signing')
      throw new EngineError(
        'refused',
        this.#state === 'finished'
          ? 'All participants have already signed.'
          : 'There is no verification record to sign yet.',
        { hint: 'Finish the ceremony first.' },
      );
    const may = role === 'operator' ? this.#request.operator === person : this.#request.witnesses.includes(person);
    if (!may)
      throw new EngineError(
        'refused',
        `${person} is not ${role === 'operator' ? 'the operator' : 'a witness'} of this ceremony.`,
        { hint: 'Select a participant of this ceremony.' },
      );
    await signVerification(this.#host, this.id, { person, passphrase, role });
    this.#finishWhenSigned();
  }

  #finishWhenSigned(): void {
    if (this.#state !== 'signing') return;
    const signed = this.#signatures();
    const open = [
      ...this.#request.witnesses,
      ...(this.#request.operator === null ? [] : [this.#request.operator]),
    ].filter((person) => !signed.has(person));
    if (open.length === 0) this.#state = 'finished';
    if (this.#state === 'finished' && this.#request.goal === 'L1') this.#wipe();
  }

  #signatures(): Map<string, string> {
    return new Map(
      this.#host
        .registerState()
        .verifications.find(({ id }) => id === this.id)
        ?.signatures.map(({ person, at }) => [person, at]) ?? [],
    );
  }

  /**
   * Returns the key for use in a run or in checks. The caller must zero it.
   * @throws EngineError `refused` if a required signature is missing or no quorum was verified
   */
  async releaseKey(secret: string, to: string, run: string | null): Promise<{ key: Uint8Array; source: string }> {
    return this.#exclusively(async () => {
      if (this.#whole)
        throw new EngineError('refused', 'This key was not split, so the ceremony cannot release it to the run.', {
          hint: 'Provide the key as a file, or type it.',
        });
      const proven = this.#findings?.quorum?.state;
      if (this.#state !== 'finished' || (proven !== 'match' && proven !== 'self-proven')) {
        throw new EngineError(
          'refused',
          this.#state === 'finished'
            ? 'The key was not reconstructed in this ceremony.'
            : 'The key is not available until all participants have signed.',
          { hint: 'Reconstruct the key, finish the ceremony and collect all signatures.' },
        );
      }
      const { enrolled, generation } = currentGeneration(this.#version);
      const { key, verdict } = await obtainKey(
        toShareSet(this.#version, this.#inputs(), this.#passphrase ?? undefined),
        { keyCommitment: enrolled.commitment },
        {},
        { nodePath: this.#host.nodePath },
      );
      if (key === null)
        throw new EngineError('bad', `${capitalize(verdict.detail)}.`, {
          hint: 'Check the key or the shares, then enter them again.',
        });
      const used = this.#findings?.quorum?.used ?? [];
      try {
        this.#host.journal.append(
          toKeyEvent(
            'escrow.obtained',
            { id: this.id, key: this.#key.key, version: this.#version.version, generation, secret, for: to, used },
            'engine',
            run,
          ),
        );
      } catch (thrown) {
        key.fill(0);
        throw thrown;
      }
      this.#delivered.push(to);
      return { key, source: `escrow ${this.#key.key}, shares ${used.join(', ')}` };
    });
  }

  /** Ends the ceremony and wipes all shares from memory. An existing verification record is kept. */
  abort(reason: string): void {
    const isUnrecorded = this.#state === 'open' || this.#state === 'proven';
    this.#wipe();
    if (this.#state === 'signing') this.#state = 'finished';
    if (!isUnrecorded) return;
    this.#state = 'aborted';
    const ended = toKeyEvent('escrow.ceremony-ended', { id: this.id, how: 'aborted', reason: reason.slice(0, 500) });
    this.#deviate(`The ceremony was cancelled: ${reason}`);
    const findings = this.#allFindings(this.#findings ?? this.#lastTest);
    // Cancelling must not hide a fault.
    if (hasFaultBeyondTypos(findings)) recordVerification(this.#host, findings, [ended]);
    else this.#host.journal.append(ended);
  }

  #wipe(): void {
    this.#idle.abort();
    this.#kept.forgetAll();
    this.#passphrase?.fill(0);
    this.#passphrase = null;
  }

  view(): CeremonyView {
    const signed = this.#signatures();
    return viewCeremony(
      {
        id: this.id,
        request: this.#request,
        key: this.#key,
        version: this.#version,
        isWhole: this.#whole,
        network: this.#network,
        beganAt: this.#beganAt,
        state: this.#state,
        entered: this.#kept.all().length,
        steps: this.#steps,
        findings: this.#findings,
        deviations: this.#deviations,
        delivered: this.#delivered,
        witnesses: this.#witnesses().map((witness) => ({ ...witness, signed_at: signed.get(witness.id) ?? null })),
      },
      this.#host.registerState(),
      this.#host.clock.now(),
    );
  }

  #witnesses(): { id: string; name: string }[] {
    return this.#request.witnesses.map((id) => ({ id, name: this.#host.people.find(id)?.name ?? id }));
  }

  #asked() {
    return {
      key: this.#key.key,
      version: this.#version.version,
      purpose: this.#request.purpose,
      operator: this.#request.operator,
      witnesses: this.#witnesses(),
      network: this.#network,
      trials: [],
      id: this.id,
      beganAt: this.#beganAt,
    };
  }

  #toDecrypt(): Pick<VerificationRequest, 'trials' | 'backups'> {
    if (this.#request.goal !== 'L4') return { trials: [], backups: false };
    const trials = listStandInCanaries(this.#host, this.#key.key, this.#version.version);
    return { trials, backups: trials.length === 0 };
  }

  #inputs(): ShareInput[] {
    return this.#kept.all().map((handle) => ({ label: this.#slot(Number(handle.name)), bytes: handle.bytes() }));
  }

  #slot(x: number): string {
    return slotOf(this.#version, x);
  }

  #open(x: number): ShareStep {
    this.#requireOpen();
    const step = this.#steps.get(x);
    if (step === undefined)
      throw new EngineError('not-found', `This ceremony has no share ${x}.`, {
        hint: `Available shares: ${[...this.#steps.keys()].join(', ')}.`,
      });
    this.#watchIdle();
    return step;
  }

  #requireOpen(): void {
    if (this.#state !== 'open' && this.#state !== 'proven')
      throw new EngineError('refused', 'This ceremony has ended.', { hint: 'Start a new ceremony.' });
  }

  #deviate(text: string): void {
    if (!this.#deviations.includes(text)) this.#deviations.push(text);
  }

  #now(): string {
    return iso(this.#host.clock.now());
  }

  #journal(
    x: number | null,
    did: 'bag' | 'share' | 'new-bag' | 'left-out' | 'combined' | 'deviation',
    detail: string,
    { result, seal, bag, photo }: Partial<Pick<ShareStep, 'result' | 'seal' | 'photo'>> & { bag?: string | null },
  ): void {
    this.#host.journal.append(
      toKeyEvent('escrow.ceremony-step', {
        id: this.id,
        x,
        did,
        detail: detail.slice(0, 500),
        result: result ?? null,
        seal: seal ?? null,
        bag: bag ?? null,
        photo: photo ?? null,
      }),
    );
  }

  /** Rejects concurrent calls, which could operate on different sets of shares. */
  async #exclusively<T>(work: () => Promise<T>): Promise<T> {
    if (this.#busy) throw new EngineError('refused', 'Another check is running.', { hint: 'Wait for it to finish.' });
    this.#busy = true;
    try {
      return await work();
    } finally {
      this.#busy = false;
    }
  }

  /** Ensures that an abandoned ceremony does not keep shares in memory. */
  #watchIdle(): void {
    this.#idle.abort();
    const idle = new AbortController();
    this.#idle = idle;
    void this.#host.clock.sleep(IDLE_MS, idle.signal).then(() => {
      if (!idle.signal.aborted) this.abort('Timed out after 1 hour of inactivity; all input was wiped from memory');
    });
  }
}
