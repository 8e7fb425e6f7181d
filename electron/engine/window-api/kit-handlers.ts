/** IPC handlers for the recovery kit: overview, packing, import and opening. */
import { EngineError } from '../../contract/errors.ts';
import type { KitImportProgress } from '../../contract/kit.ts';
import { parseVerifier } from '../base/signed-note/note.ts';
import { keyFingerprint } from '../audit-log/journal/hash-to-words.ts';
import { verifyPackedKit } from '../runbooks/kit/verify-kit.ts';
import { viewPackedKit } from '../features/kit/view-kit.ts';
import { addTrustedKey, readTrustedKeys } from '../data-folder/open/trusted-keys.ts';
import { canPackProgram } from '../data-folder/installation/pack-program.ts';
import { packKit } from '../features/kit/pack-kit.ts';
import { bytesOf, openKit, setUpKit } from '../features/kit/set-up-kit.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import { fetchKit } from '../features/nightly-server/fetch-kit.ts';
import { acceptKitChanges, reviewKit } from '../features/nightly-server/review-kit.ts';
import { matchSigner, readKitLabel } from '../features/kit/kit-signer.ts';

interface Watch {
  signal: AbortSignal;
  onProgress(progress: KitImportProgress): void;
}

/** Packs, verifies or imports one kit at a time. */
class KitCopy {
  readonly #say: EventPublisher;
  #now: { stop: AbortController; done: Promise<unknown> } | null = null;

  constructor(say: EventPublisher) {
    this.#say = say;
  }

  async run<T>(work: (watch: Watch) => Promise<T>): Promise<T> {
    if (this.#now !== null)
      throw new EngineError('refused', 'Another kit is still being copied.', { hint: 'Wait for it to finish.' });
    const stop = new AbortController();
    const done = work({
      signal: stop.signal,
      onProgress: (progress) => this.#say.emit({ event: 'kit.progress', progress }),
    });
    this.#now = { stop, done };
    try {
      return await done;
    } finally {
      this.#now = null;
      this.#say.emitWithHomeChange({ event: 'runbooks.changed' });
    }
  }

  get isBusy(): boolean {
    return this.#now !== null;
  }

  stop(): void {
    this.#now?.stop.abort();
  }

  async ended(): Promise<void> {
    await this.#now?.done.catch(() => undefined);
  }
}

/** Running steps may be reading from the current kit. */
function refuseDuringRuns(folders: RealAndDemoFolders): void {
  const live = folders.liveRuns().map(({ id }) => id);
  if (live.length > 0)
    throw new EngineError('refused', `Cannot import a recovery kit while a run is in progress (${live.join(', ')}).`, {
      hint: 'Finish the run first, then import the kit.',
    });
}

/** Returns the handlers, and the copy that must be cancelled when the engine closes. */
export function kitHandlers(folders: RealAndDemoFolders, say: EventPublisher) {
  const { real } = folders;
  const copy = new KitCopy(say);
  return {
    copy,
    handlers: {
      'kit.view': () => viewPackedKit(real),
      'kit.verify': ({ folder }) => {
        const { journal, dataDir, options } = real;
        const verifiers = readTrustedKeys(dataDir, journal.device.vkey);
        return copy.run((watch) => verifyPackedKit(journal, folder, verifiers, { ...watch, clock: options.clock }));
      },
      'kit.pack': async ({ to, by, kept_at: keptAt, backups: withBackups }) => {
        const withProgram = canPackProgram(real.options.env);
        const packed = await copy.run((watch) => packKit(real, { to, by, keptAt, withProgram, withBackups, ...watch }));
        return { packed, fingerprint: keyFingerprint(packed.signer) };
      },
      'kit.label': ({ folder }) => readKitLabel(real, folder),
      'kit.signer': ({ vkey, shares }) => {
        try {
          return { match: matchSigner([vkey], bytesOf({ shares })) };
        } finally {
          for (const { bytes } of shares) bytes.fill(0);
        }
      },
      'kit.look': async ({ folder, trust }) => real.kits.plan(folder, trust === undefined ? [] : [trust]),
      'kit.import': async ({ trust, keeps_trust, ...request }) => {
        refuseDuringRuns(folders);
        if (trust !== undefined && keeps_trust === true) addTrustedKey(real.dataDir, parseVerifier(trust));
        const { kit, overridden } = await copy.run((watch) =>
          setUpKit(real, { ...request, trust: trust === undefined ? [] : [trust], ...watch }),
        );
        return { kit, overridden };
      },
      'kit.fetch': async ({ before }) => {
        refuseDuringRuns(folders);
        // The start form asks again when the operator reports an attack.
        while (copy.isBusy) await copy.ended();
        return copy.run(({ signal }) =>
          fetchKit(real, { signal, before: before === undefined ? undefined : Date.parse(before) }),
        );
      },
      'kit.review': () => reviewKit(real),
      'kit.accept': async (request) => {
        refuseDuringRuns(folders);
        await acceptKitChanges(real, request).finally(() => say.emitWithHomeChange({ event: 'runbooks.changed' }));
        return {};
      },
      'kit.cancel': () => {
        copy.stop();
        return {};
      },
      'kit.open': (request) => openKit(real, request).finally(() => say.emit({ event: 'home.changed' })),
    } satisfies Partial<Handlers>,
  };
}
