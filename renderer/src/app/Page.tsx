/** The frame of the quiet screens: bar, rail, page. */
import { type ReactNode, useEffect, useRef } from 'react';
import { useWindowLayout } from './use-window-layout.ts';
import type { Mode } from '../../../electron/contract/vocabulary.ts';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { ErrorMessage } from '../components/ErrorMessage.tsx';
import { EntryTabs } from './EntryTabs.tsx';

/** The body carries the grid, so that the drawings' style sheets hold as they are. */
/** @param mode of what the page is about: its frame is around the window */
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
  const main = useFocusOnArrival<HTMLElement>();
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

/** A new screen takes the focus from the button that led to it: Enter is its primary action from now on, and readers begin at its top. */
export function useFocusOnArrival<E extends HTMLElement>() {
  const place = useRef<E>(null);
  useEffect(() => {
    place.current?.focus({ preventScroll: true });
  }, []);
  return place;
}

/** A screen whose data is not there yet, or could not be had. */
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
