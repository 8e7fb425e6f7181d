/** Layout of the screens outside a run: top bar, sidebar and page content. */
import { type ReactNode, useEffect, useRef } from 'react';
import { useWindowLayout } from './use-window-layout.ts';
import type { Mode } from '../../../electron/contract/vocabulary.ts';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { ErrorMessage } from '../components/ErrorMessage.tsx';
import { EntryTabs } from './EntryTabs.tsx';

/** The grid is set on the body so that the mockups' style sheets apply unchanged. */
/** @param mode The run mode, which selects the frame drawn around the window. */
export function Page({
  children,
  className = '',
  mode = null,
}: {
  children: ReactNode;
  className?: string;
  mode?: Mode | null;
}) {
  useWindowLayout('app', mode);
  const main = useFocusOnMount<HTMLElement>();
  return (
    <main ref={main} tabIndex={-1} className={`page ${className}`}>
      <EntryTabs />
      {children}
    </main>
  );
}

export function PageHead({
  title,
  badge,
  detail,
  children,
}: {
  title: string;
  badge?: ReactNode;
  detail?: ReactNode;
  children?: ReactNode;
}) {
  return (
    <div className="page-head">
      <div className="grow">
        <div className="row">
          <h1>{title}</h1>
          {badge}
        </div>
        {detail !== undefined && <p>{detail}</p>}
      </div>
      {children}
    </div>
  );
}

/**
 * Moves focus to a newly mounted screen, so that Enter triggers its primary action and screen readers start at the top.
 */
export function useFocusOnMount<E extends HTMLElement>() {
  const place = useRef<E>(null);
  useEffect(() => {
    place.current?.focus({ preventScroll: true });
  }, []);
  return place;
}

/** Placeholder for a screen whose data is still loading or failed to load. */
export function LoadingPage({
  texts,
  error,
}: {
  texts: { title: string; loading: string };
  error: ErrorEnvelope | null;
}) {
  return (
    <Page>
      <PageHead title={texts.title} detail={error === null ? texts.loading : ''} />
      <ErrorMessage error={error} />
    </Page>
  );
}
