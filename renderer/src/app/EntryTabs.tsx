/** The tabs of the current sidebar entry, shown above the page. */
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

/** Does not use the navigation context unless there are tabs, because the fallback error page has no such context. */
export function EntryTabs() {
  const tabs = useContext(TabsContext);
  return tabs === null || tabs.parts.length < 2 ? null : <TabRow tabs={tabs} />;
}

function TabRow({ tabs }: { tabs: Tabs }) {
  const { go } = useNavigation();
  const services = useQuery('outage.view', tabs.parts.some(isServices) ? {} : null).result?.lifelines ?? [];
  // Hide the service status tab if no runbook depends on a service.
  const parts = tabs.parts.filter((part) => !isServices(part) || part === tabs.current || services.length > 0);
  if (parts.length < 2) return null;
  return (
    <nav className="entry-tabs" aria-label={NAVIGATION.parts}>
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
