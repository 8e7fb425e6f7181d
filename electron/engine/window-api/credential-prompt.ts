/** Pauses whatever needs the locked credential file until the window has answered its prompt. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { MethodName } from '../../contract/methods.ts';
import type { AskPassphrase } from '../audit-log/credentials/credential-file.ts';
import type { EventPublisher } from './serve-page.ts';

/** The start form makes these calls while the user types. It offers to unlock the file if they lack something. */
const PREVIEWS: ReadonlySet<MethodName> = new Set<MethodName>([
  ...(['incident.prepare', 'incident.check', 'incident.timeline', 'incident.standbys'] as const),
  ...(['run.prepare', 'run.snapshots', 'run.test-places'] as const),
]);

export class CredentialPrompt {
  readonly #publisher: EventPublisher;
  readonly #isPreview = new AsyncLocalStorage<boolean>();
  #isOffered = false;
  #open: PromiseWithResolvers<null> | null = null;

  constructor(publisher: EventPublisher) {
    this.#publisher = publisher;
  }

  /** The window unlocks the file itself, so that it can reject a wrong passphrase and ask again. */
  readonly ask: AskPassphrase = async () => {
    if (!this.#isOffered || this.#isPreview.getStore() === true) return null;
    this.#open ??= Promise.withResolvers();
    this.#publisher.emit({ event: 'credentials.wanted' });
    return this.#open.promise;
  };

  around<T>(method: MethodName, answer: () => T): T {
    return this.#isPreview.run(PREVIEWS.has(method), answer);
  }

  /** While no window offers a prompt, the file stays locked and nothing waits. */
  setOffered(isOffered: boolean): void {
    this.#isOffered = isOffered;
    if (!isOffered) this.resume();
  }

  resume(): void {
    this.#open?.resolve(null);
    this.#open = null;
  }
}
