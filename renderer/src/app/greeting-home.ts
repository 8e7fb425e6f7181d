/**
 * Takes the home view from the engine's greeting. The greeting arrives during page load, so the first render can show
 * the home screen.
 */
import type { EngineClient } from '../engine-client.ts';
import type { HomeView } from '../../../electron/contract/home.ts';

/** If the engine takes longer than this, the page renders its layout first and waits for the data. */
const GREETING_TIMEOUT_MS = 100;

export interface GreetingHome {
  result: HomeView;
  /** Returns true if the engine has reported changes since the greeting. */
  isOutdated(): boolean;
}

/**
 * @param client A client with no listeners yet, because the greeting may already be buffered.
 * @returns The home view, or null if the greeting timed out or was empty. The page must then query it.
 */
export function awaitGreetingHome(client: EngineClient): Promise<GreetingHome | null> {
  return new Promise((resolve) => {
    let news = false;
    client.onEvent((event) => {
      if (event.event === 'greeting')
        resolve(event.home === null ? null : { result: event.home, isOutdated: () => news });
      else news = true;
    });
    setTimeout(() => resolve(null), GREETING_TIMEOUT_MS);
  });
}
