import { useEffect, useState } from 'react';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { chooseShown, listWaiting, needsOperator, type Shown } from './members.ts';

const PAUSE_MS = 1500;
const IN_USE = 'input:focus, textarea:focus, [role=menu], [role=dialog], [role=alertdialog]';

/** True shortly after a key or a click, and for as long as that has left a dialog, a menu or a field in use. */
function useIsAtKeys(): boolean {
  const [isAtKeys, setAtKeys] = useState(false);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const note = (): void => {
      setAtKeys(true);
      clearTimeout(timer);
      timer = setTimeout(() => (document.querySelector(IN_USE) === null ? setAtKeys(false) : note()), PAUSE_MS);
    };
    const listening = new AbortController();
    for (const event of ['keydown', 'pointerdown'])
      window.addEventListener(event, note, { capture: true, signal: listening.signal });
    return () => {
      clearTimeout(timer);
      listening.abort();
    };
  }, []);
  return isAtKeys;
}

/** @param first The runbook of the system to show first. */
export function useShownMember(incident: IncidentView, first: string | undefined) {
  const [shown, setShown] = useState<Shown>({
    runbook: first ?? null,
    isPinned: first !== undefined,
    wasOffered: false,
  });
  const member = chooseShown(incident, shown, useIsAtKeys());
  const other = listWaiting(incident).find((one) => one !== member);
  const next: Shown = {
    runbook: member?.runbook ?? null,
    isPinned: shown.isPinned && member !== undefined && !needsOperator(member),
    wasOffered: other !== undefined,
  };
  if (next.runbook !== shown.runbook || next.isPinned !== shown.isPinned || next.wasOffered !== shown.wasOffered)
    setShown(next);
  const select = ({ runbook }: IncidentMember): void => setShown({ ...next, runbook, isPinned: true });
  return { member, other, select };
}
