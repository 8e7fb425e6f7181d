/**
 * Lazy loading for all screens except the first. Their code is preloaded in idle time after the home screen renders.
 */
import { createElement, lazy, useEffect, useState, type ComponentType, type ReactNode } from 'react';

/** Delay before background loading starts, so that the first screen stays responsive. */
const PRELOAD_DELAY_MS = 500;
/** Maximum time to wait for an idle period before the next screen is loaded anyway. */
const IDLE_TIMEOUT_MS = 1_000;
const waiting: (() => Promise<unknown>)[] = [];

/** Wraps a screen that is loaded on first use or by `preloadScreens`. Once loaded, it renders without suspending. */
export function lazyScreen<P extends object>(load: () => Promise<ComponentType<P>>): (props: P) => ReactNode {
  let screen: ComponentType<P> | undefined;
  const read = async (): Promise<{ default: ComponentType<P> }> => {
    screen = await load();
    return { default: screen };
  };
  const Awaited: ComponentType<P> = lazy(read);
  waiting.push(read);
  return function Later(props: P) {
    const [drawn] = useState<ComponentType<P>>(() => screen ?? Awaited); // The component type must stay stable while mounted.
    return createElement(drawn, props);
  };
}

/** Loads the remaining screens one at a time during idle periods. Returns a function that cancels the loading. */
export function preloadScreens(): () => void {
  let idle = 0;
  const next = (): void => {
    const load = waiting.shift();
    if (load !== undefined)
      idle = requestIdleCallback(
        () => {
          void load().finally(next);
        },
        { timeout: IDLE_TIMEOUT_MS },
      );
  };
  next();
  return () => cancelIdleCallback(idle);
}

/** Returns true shortly after the first screen has rendered, when non-essential queries may start. */
export function useIsFirstScreenSettled(isThere: boolean): boolean {
  const [settled, setSettled] = useState(false);
  useEffect(() => {
    if (!isThere) return undefined;
    const timer = setTimeout(() => setSettled(true), PRELOAD_DELAY_MS);
    return () => clearTimeout(timer);
  }, [isThere]);
  return settled;
}
