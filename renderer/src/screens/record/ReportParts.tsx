/** The panel next to a report, with a table of contents and instructions for independent verification. */
import { type ReactNode, type RefObject, useMemo } from 'react';
import { REPORT } from './texts.ts';

interface Part {
  id: string;
  title: string;
}

/** Returns the report's headings without their annotations. DOMParser does not execute scripts. */
function partsOf(html: string): Part[] {
  const headings = new DOMParser().parseFromString(html, 'text/html').querySelectorAll('h2[id]');
  return [...headings].map((heading) => ({ id: heading.id, title: (heading.firstChild?.textContent ?? '').trim() }));
}

export function ReportParts({
  html,
  sheet,
  saveBundle,
  children,
}: {
  html: string;
  sheet: RefObject<HTMLIFrameElement | null>;
  saveBundle: ReactNode;
  children?: ReactNode;
}) {
  const parts = useMemo(() => partsOf(html), [html]);
  // The iframe is sandboxed, so navigating it to a fragment is the only way to scroll it.
  const goTo = (id: string): void => sheet.current?.contentWindow?.location.replace(`about:srcdoc#${id}`);
  return (
    <aside className="parts">
      {children}
      <h2 className="label">{REPORT.inThisReport}</h2>
      <ul>
        {parts.map(({ id, title }) => (
          <li key={id}>
            <button type="button" className="plain s13" onClick={() => goTo(id)}>
              {title}
            </button>
          </li>
        ))}
      </ul>
      <h2 className="label">{REPORT.verifyItYourself}</h2>
      <p className="s13 t2">{REPORT.howToVerify}</p>
      <div className="stack tight">{saveBundle}</div>
    </aside>
  );
}
