/** Lets a screen with unsaved changes ask before the window navigates away from it. */
import { useLayoutEffect, useState } from 'react';

let askFirst: ((leave: () => void) => void) | null = null;

function release(): void {
  askFirst = null;
  window.blackstart?.setUnsaved(false);
}

export function leaveScreen(leave: () => void): void {
  if (askFirst === null) leave();
  else askFirst(leave);
}

/** `pending` is the navigation that waits for an answer. Call `release` before navigating after a save. */
export function useLeaveGuard(isGuarded: boolean) {
  const [pending, setPending] = useState<{ leave(): void } | null>(null);
  useLayoutEffect(() => {
    if (isGuarded) askFirst = (leave) => setPending({ leave });
    window.blackstart?.setUnsaved(isGuarded);
    return release;
  }, [isGuarded]);
  return { pending, stay: () => setPending(null), release };
}
