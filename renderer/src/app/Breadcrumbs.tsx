import { ScreenLink } from '../components/Buttons.tsx';
import { ENTRY_TITLES } from './texts.ts';
import { systemName } from '../wording.ts';

/** The path from Systems to the current page. With `via`, the path goes through the page of that runbook's system. */
export function Breadcrumbs({ via, current }: { via?: { id: string; system: string }; current: string }) {
  return (
    <p className="crumbs s13 t3">
      <ScreenLink to={{ screen: 'home' }}>{ENTRY_TITLES.systems}</ScreenLink> ›{' '}
      {via !== undefined && (
        <>
          <ScreenLink to={{ screen: 'system', runbook: via.id }}>{systemName(via.system)}</ScreenLink> ›{' '}
        </>
      )}
      {current}
    </p>
  );
}
