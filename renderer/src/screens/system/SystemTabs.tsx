import { SYSTEM_TABS, type SystemTab } from '../../app/route.ts';
import { SYSTEM } from './texts.ts';

export function SystemTabs({ current, onSelect }: { current: SystemTab; onSelect(tab: SystemTab): void }) {
  return (
    <nav className="entry-tabs system-tabs" aria-label={SYSTEM.title}>
      {SYSTEM_TABS.map((tab) => (
        <button
          key={tab}
          type="button"
          aria-current={tab === current ? 'page' : undefined}
          onClick={() => onSelect(tab)}
        >
          {SYSTEM.tabs[tab]}
        </button>
      ))}
    </nav>
  );
}
