/** The parts of the present entry, as a row of tabs above its page. */
import { createContext, useContext } from 'react';
import { useQuery } from '../engine-context.ts';
import type { Part } from './entries.ts';
import { useNavigation } from './navigation.ts';
import { NAVIGATION } from './texts.ts';

interface Tabs {
  parts: readonly Part[];
  current: Part;
}

export const TabsContext = createContext<Tabs | null>(null);

const isServices = ({ route }: Part): boolean => route.screen === 'services';

/** It needs no navigation where there are no tabs: the page that tells of a failed window has none. */
export function EntryTabs() {
  const tabs = useContext(TabsContext);
  return tabs === null || tabs.parts.length < 2 ? null : <TabRow tabs={tabs} />;
}

function TabRow({ tabs }: { tabs: Tabs }) {
  const { go } = useNavigation();
  const services = useQuery('outage.view', tabs.parts.some(isServices) ? {} : null).result?.lifelines ?? [];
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
