/** Runbook source editor with inline errors. A plain textarea overlays a copy of the text that renders the markers. */
import type { RefObject } from 'react';
import type { LintFinding } from '../../../../electron/contract/runbook.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { EDITOR } from './texts.ts';
import { createElement } from 'react';

export function goToLine(area: HTMLTextAreaElement | null, line: number, column = 1): void {
  if (area === null) return;
  const offset = area.value.split('\n', line - 1).reduce((sum, text) => sum + text.length + 1, column - 1);
  area.setSelectionRange(offset, offset);
  area.focus({ preventScroll: true });
  area.previousElementSibling?.children[line - 1]?.scrollIntoView({ block: 'center' });
}

interface SourceFieldProps {
  text: string;
  /** Lint findings, or null until the text has been checked. */
  findings: readonly LintFinding[] | null;
  area: RefObject<HTMLTextAreaElement | null>;
  onChange(text: string): void;
}

export function SourceField({ text, findings, area, onChange }: SourceFieldProps) {
  const errorsFirst = [...(findings ?? [])].sort(
    (a, b) => Number(b.severity === 'error') - Number(a.severity === 'error'),
  );
  const byLine = new Map([...errorsFirst].reverse().map((finding) => [finding.line, finding]));
  return (
    <div className="card editor-source">
      <div className="editor-scroll">
        <div className="editor-text mono">
          <div className="editor-lines" aria-hidden="true">
            {text.split('\n').map((line, index) => {
              const finding = byLine.get(index + 1);
              return (
                <div key={index} data-severity={finding?.severity}>
                  {/* Bypass JSX escaping, because the line must wrap exactly like the textarea above it. */}
                  {createElement('span', null, line)}
                  {finding !== undefined && <em>{finding.message}</em>}
                </div>
              );
            })}
          </div>
          <textarea
            ref={area}
            aria-label={EDITOR.text}
            aria-invalid={errorsFirst[0]?.severity === 'error'}
            spellCheck={false}
            value={text}
            onChange={(event) => onChange(event.target.value)}
          />
        </div>
      </div>
      <section className="editor-problems s13" aria-label={EDITOR.problems} aria-live="polite">
        {findings?.length === 0 && <p className="t2">{EDITOR.noProblems}</p>}
        {errorsFirst.map(({ severity, line, column, message, fix }, index) => (
          <button type="button" className="plain" key={index} onClick={() => goToLine(area.current, line, column)}>
            <Glyph tone={severity === 'error' ? 'red' : 'amber'} />
            <span className="grow anywhere">
              <b className="med">{EDITOR.problem(severity === 'error', line)}</b> {message}{' '}
              <span className="t2">{fix}</span>
            </span>
          </button>
        ))}
      </section>
    </div>
  );
}
