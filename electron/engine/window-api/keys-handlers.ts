/** IPC handlers for the key register. At most one key ceremony is active at a time. */
import type { FoundSecret } from '../audit-log/credentials/recovery-key-access.ts';
import type { CeremonyView, KeysView } from '../../contract/key-register.ts';
import { EngineError } from '../../contract/errors.ts';
import type { METHODS } from '../../contract/methods.ts';
import { Ceremony } from '../keys/register/ceremony.ts';
import { planCeremony } from '../keys/register/ceremony-plan.ts';
import {
  setCustodianAway,
  recordShareLost,
  recordSharesDestroyed,
  retireKeyVersion,
  revokeCustodian,
  setCustody,
} from '../keys/register/custodians.ts';
import { parseKnownAnswer } from '../keys/register/known-answer-file.ts';
import { inspectNetwork } from '../keys/register/network.ts';
import { custodianCardsPaper, renderKeyDocument, verificationPaper } from '../keys/register/key-documents.ts';
import { viewKeyRegister, type KeyRegisterHost } from '../keys/register/register.ts';
import { findBackupsOfSet } from '../keys/register/backup-locations.ts';
import { defineBackupSet, removeBackupSet, withSystemSets } from '../keys/register/backup-sets.ts';
import { viewBackupSet } from '../keys/register/coverage-matrix.ts';
import type { Handlers } from './serve-page.ts';
import { enrollRecoveryKey } from '../features/keys/enroll-key.ts';
import { writeReport } from '../reports/run-report/write-report.ts';
import { exportPaper } from '../reports/signed-pages/paper.ts';
import type { Paper } from '../base/document/paper.ts';
import { formatRegisterForDisplay } from '../keys/register/view-register.ts';

export type KeyTarget = { run: string; step: string } | { runbook: string; secret: string };

/** Receives a key that a ceremony has released. */
export interface KeyReceiver {
  /** Returns the name of the secret that a step is waiting for. */
  findSecretName(run: string, step: string): string;
  /** @param key The id of the recovery key. */
  receiveKey(to: KeyTarget, key: string, released: FoundSecret): Promise<void>;
}

type KeysMethod = Extract<keyof typeof METHODS, `escrow.${string}`>;

export class KeysHandlers {
  readonly handlers: Pick<Handlers, KeysMethod>;
  readonly #host: KeyRegisterHost;
  readonly #receiver: KeyReceiver;
  readonly #changed: (view: KeysView) => void;
  #ceremony: Ceremony | null = null;

  /** @param changed Called with the updated view after every change. */
  constructor(host: KeyRegisterHost, receiver: KeyReceiver, changed: (view: KeysView) => void) {
    this.#host = host;
    this.#receiver = receiver;
    this.#changed = changed;
    this.handlers = {
      ...this.#createRegisterHandlers(),
      ...this.#createCeremonyHandlers(),
      ...this.#createPaperHandlers(),
    };
  }

  view(): KeysView {
    const register = withSystemSets(this.#host.registerState(), () => this.#host.backups.listSystemBackups());
    return {
      ...formatRegisterForDisplay(viewKeyRegister(register, this.#host.journal, this.#host.clock.now())),
      ceremony: this.#ceremony?.view() ?? null,
    };
  }

  close(): void {
    this.#ceremony?.abort('Blackstart was closed');
    this.#ceremony = null;
  }

  #publishView(): KeysView {
    const view = this.view();
    this.#changed(view);
    return view;
  }

  #createRegisterHandlers() {
    const host = this.#host;
    const after =
      <P>(act: (params: P) => void) =>
      (params: P): KeysView => {
        act(params);
        return this.#publishView();
      };
    return {
      'escrow.view': () => this.view(),
      'escrow.network': () => inspectNetwork(host.clock.now()),
      'escrow.enroll': async ({ no_diffusion, public_key: publicKey, ...request }) => {
        const { notes } = await enrollRecoveryKey(host, { ...request, publicKey, diffusion: no_diffusion !== true });
        return { ...this.#publishView(), notes };
      },
      'escrow.custody': after(
        ({ key, version, x, custody, by }) => void setCustody(host, { key, version, x }, custody, by),
      ),
      'escrow.away': after(({ custodian, ...word }) => setCustodianAway(host, custodian, word)),
      'escrow.revoke': after(({ custodian, reason, by }) => void revokeCustodian(host, custodian, reason, by)),
      'escrow.lost': after(({ reason, by, ...share }) => void recordShareLost(host, share, { reason, by })),
      'escrow.destroyed': after(({ how, by, witness, ...which }) =>
        recordSharesDestroyed(host, which, { how, by, witness }),
      ),
      'escrow.set': after(
        ({ key, set, answer: text, file, by, ...rest }) =>
          void defineBackupSet(
            host,
            key,
            { id: set, answer: text === undefined ? undefined : parseKnownAnswer(text, file ?? null), ...rest },
            by,
          ),
      ),
      'escrow.set-remove': after(({ key, set, reason, by }) => removeBackupSet(host, key, set, reason, by)),
      'escrow.samples': ({ has_answer, ...set }) => findBackupsOfSet(host.backups, set, has_answer),
      'escrow.system-backups': () => host.backups.listSystemBackups().map(({ set }) => viewBackupSet(set)),
      'escrow.retire': after(({ key, version, reason, by }) => retireKeyVersion(host, key, version, reason, by)),
    } satisfies Partial<Handlers>;
  }

  #createCeremonyHandlers() {
    const act =
      <P extends { ceremony: string }>(act: (ceremony: Ceremony, params: P) => void | Promise<void>) =>
      async (params: P): Promise<CeremonyView> => {
        const ceremony = this.#current(params.ceremony);
        try {
          await act(ceremony, params);
        } finally {
          this.#publishView();
        }
        return ceremony.view();
      };
    return {
      'escrow.ceremony.plan': ({ key, version }) => planCeremony(this.#host, key, version),
      'escrow.ceremony.start': (request) => this.#start(request),
      'escrow.ceremony.bag': act((ceremony, { x, bag, seal, photo }) => ceremony.recordBag(x, { bag, seal, photo })),
      'escrow.ceremony.share': act((ceremony, { x, bytes, passphrase }) => ceremony.enterShare(x, bytes, passphrase)),
      'escrow.ceremony.new-bag': act((ceremony, { x, bag, seal }) => ceremony.recordNewBag(x, bag, seal)),
      'escrow.ceremony.leave-out': act((ceremony, { x, reason }) => ceremony.skipShare(x, reason)),
      'escrow.ceremony.deviation': act((ceremony, { text }) => ceremony.recordDeviation(text)),
      'escrow.ceremony.prove': act((ceremony) => ceremony.testKey()),
      'escrow.ceremony.finish': act((ceremony) => ceremony.finish()),
      'escrow.ceremony.sign': act((ceremony, { person, passphrase, role }) => ceremony.sign(person, passphrase, role)),
      'escrow.ceremony.deliver': act(async (ceremony, { to }) => this.#release(ceremony, to)),
      'escrow.ceremony.abort': ({ ceremony, reason }) => {
        this.#current(ceremony).abort(reason);
        this.#ceremony = null;
        return this.#publishView();
      },
    } satisfies Partial<Handlers>;
  }

  #start(request: ConstructorParameters<typeof Ceremony>[1]): CeremonyView {
    if (this.#ceremony !== null && !this.#ceremony.isOver)
      throw new EngineError('refused', 'Another key ceremony is in progress.', {
        hint: 'Finish it, or abort it with a reason.',
      });
    this.#ceremony?.abort('another ceremony was started');
    this.#ceremony = new Ceremony(this.#host, request);
    this.#publishView();
    return this.#ceremony.view();
  }

  #current(id: string): Ceremony {
    if (this.#ceremony?.id !== id)
      throw new EngineError('not-found', `Key ceremony ${id} is not in progress.`, { hint: 'Start a new ceremony.' });
    return this.#ceremony;
  }

  async #release(ceremony: Ceremony, to: KeyTarget): Promise<void> {
    const [secret, what, run] =
      'run' in to
        ? [this.#receiver.findSecretName(to.run, to.step), `run ${to.run}, step ${to.step}`, to.run]
        : [to.secret, `checks of ${to.runbook}`, null];
    const { key, source } = await ceremony.releaseKey(secret, what, run);
    try {
      await this.#receiver.receiveKey(to, ceremony.view().key, { kind: 'found', source, bytes: key });
    } finally {
      key.fill(0);
    }
  }

  #createPaperHandlers() {
    const host = this.#host;
    const toHtml = (paper: Paper): string => exportPaper(host.journal, paper);
    return {
      'escrow.card': (which) => ({ html: toHtml(custodianCardsPaper(host, which)) }),
      'escrow.report': ({ id }) => ({ html: toHtml(verificationPaper(host, id)) }),
      'escrow.write': ({ what, path, ...which }) => {
        writeReport(path, renderKeyDocument(host, what, which, toHtml));
        return { path };
      },
    } satisfies Partial<Handlers>;
  }
}
