/** Live preview of the runbook being edited. */
import { useState } from 'react';
import type { CheckedText } from '../../../../electron/contract/authoring.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { Notice } from '../../components/StatusLabels.tsx';
import { RunbookDocument } from '../runbooks/RunbookReader.tsx';
import { EDITOR } from './texts.ts';
import './editor.css';

export function Preview({ checked }: { checked: CheckedText | null }) {
  const [shown, setShown] = useState<Runbook | null>(null);
  if (checked?.runbook != null && checked.runbook !== shown) setShown(checked.runbook);
  return (
    <section className="card editor-preview" aria-label={EDITOR.page} tabIndex={0}>
      {checked?.runbook === null && <Notice tone="amber">{EDITOR.outdated}</Notice>}
      {shown !== null && (
        <>
          <h2 className="editor-title">{shown.front.title}</h2>
          <RunbookDocument runbook={shown} numbers={new Map(shown.steps.map(({ id }, index) => [id, index + 1]))} />
        </>
      )}
    </section>
  );
}
