import { lazy, Suspense, useState } from 'react';
import { CONTROLS } from './texts.ts';

// The page and the Markdown parser are too large for the first screen.
const Section = lazy(async () => ({ default: (await import('./TroubleshootingSection.tsx')).TroubleshootingSection }));

/** Offers the manual's section about a failure, if there is one. */
export function Troubleshooting({ topic }: { topic: string | undefined }) {
  const [isOpen, setOpen] = useState(false);
  if (topic === undefined) return null;
  return (
    <details className="folded troubleshooting" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{CONTROLS.troubleshooting}</summary>
      <Suspense>{isOpen && <Section topic={topic} />}</Suspense>
    </details>
  );
}
