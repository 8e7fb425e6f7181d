/** A runbook on the projector: the current step in full, and the steps around it. */
import type { Checklist, ChecklistRow, ChecklistStep } from '../../../electron/contract/run/checklist.ts';
import { Glyph } from '../components/Glyph.tsx';
import { Prose } from '../components/Prose.tsx';
import { type StatusLabel, WALK_STATUS } from '../components/texts.ts';
import { FitText } from './FitText.tsx';
import { CHECKLIST } from './texts.ts';
import './checklist.css';

/** More rows would be too small to read across a room. */
const MAX_ROWS = 11;
const ROWS_BEFORE = 4;

function statusOf({ state, answer, is_simulated }: ChecklistRow): StatusLabel {
  if (answer !== null) return WALK_STATUS[answer];
  return state === 'succeeded' && is_simulated ? CHECKLIST.simulated : CHECKLIST.states[state];
}

/** Belongs into a section with the class `inject`. */
export function StepSlide({ step }: { step: ChecklistStep }) {
  return (
    <FitText key={step.number}>
      <div className="kicker">{CHECKLIST.step(step)}</div>
      <h1>{step.title}</h1>
      <Prose text={step.prose} />
      {step.details.map((detail, index) => (
        <p key={index}>{detail}</p>
      ))}
      {step.command !== null && <pre>{step.command}</pre>}
      {step.advice !== null && <p className="ask">{step.advice}</p>}
    </FitText>
  );
}

export function ChecklistPane({ checklist: { rows, current } }: { checklist: Checklist }) {
  const index = current === null ? rows.length : rows.findIndex(({ number }) => number === current.number);
  const from = Math.max(0, Math.min(index - ROWS_BEFORE, rows.length - MAX_ROWS));
  const later = rows.length - from - MAX_ROWS;
  return (
    <aside className="known checklist" aria-label={CHECKLIST.title}>
      {from > 0 && <p className="t3">{CHECKLIST.earlier(from)}</p>}
      <ol>
        {rows.slice(from, from + MAX_ROWS).map((row) => {
          const { shape, tone, word } = statusOf(row);
          return (
            <li key={row.number} aria-current={row.number === current?.number ? 'step' : undefined}>
              <Glyph shape={shape} tone={tone} />
              <span className="t3 tn nw">{row.number}</span>
              <span className="cut">{row.title}</span>
              <span className="sr">{word}</span>
            </li>
          );
        })}
      </ol>
      {later > 0 && <p className="t3">{CHECKLIST.later(later)}</p>}
    </aside>
  );
}
