/** The parts of the present entry, as a row of tabs above its page. */
import { createContext, useContext } from 'react';
import { useQuery } from '../engine-context.ts';
import type { Part } from './entries.ts';
import { useNavigation } from './navigation.ts';
import { NAVIGATION } from './texts.ts';

export const TabsContext = createContext<{ parts: readonly Part[]; current: Part } | null>(null);

const isServices = ({ route }: Part): boolean => route.screen === 'services';

export function EntryTabs() {
  const tabs = useContext(TabsContext);
  const { go } = useNavigation();
  const services = useQuery('outage.view', tabs?.parts.some(isServices) === true ? {} : null).result?.lifelines ?? [];
  if (tabs === null || tabs.parts.length < 2) return null;
  // Where no runbook names a service, there is nothing to mark.
  const parts = tabs.parts.filter((part) => !isServices(part) || part === tabs.current || services.length > 0);
  return (
    <nav className="entry-tabs no-print" aria-label={NAVIGATION.parts}>
      {parts.map((part) => (
        <button
          key={part.title}
          type="button"
          aria-current={part === tabs.current ? 'page' : undefined}
          onClick={() => go(part.route)}
        >
          {part.title}
        </button>
      ))}
    </nav>
  );
}
