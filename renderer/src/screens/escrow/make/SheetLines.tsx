/**
 * Masked line-by-line input for a share sheet. Each line is validated against its checksum here and is never stored in
 * React state.
 */
import { Fragment, useState } from 'react';
import type { SheetLayout } from '../../../../../electron/contract/escrow-sheets.ts';
import { fitsCheckGroup, lineLabels, typedSheetText } from '../../../../../electron/contract/sheet-lines.ts';
import { Flag, Notice } from '../../../components/StatusLabels.tsx';
import './sheet-lines.css';
import { LINES } from './texts.ts';

type LineState = 'empty' | 'right' | 'typo';

export interface TypedSheet {
  labels: string[];
  states: Readonly<Record<string, LineState>>;
  /** Labels of the first line that is not yet valid (`open`) and of the line with a typo (`typo`). */
  open: string | null;
  typo: string | null;
  register(name: string): (field: HTMLInputElement | null) => void;
  judge(label: string): void;
  /** Returns the complete sheet and clears the fields. If a line is not yet valid, focuses it and returns null. */
  take(): Uint8Array<ArrayBuffer> | null;
}

const checkField = (label: string): string => `${label} check`;

/**
 * @param number the expected sheet number, if any
 * @param mayOmitWrapped true if another sheet can supply the wrapped key
 */
export function useTypedSheet(layout: SheetLayout, number: number | null, mayOmitWrapped = false): TypedSheet {
  const [fields] = useState(() => new Map<string, HTMLInputElement>());
  const [states, setStates] = useState<Readonly<Record<string, LineState>>>({});
  const labels = lineLabels(layout);
  const valueOf = (name: string): string => fields.get(name)?.value ?? '';
  const lineOf = (label: string): string => valueOf(label) + valueOf(checkField(label));
  const stateOf = (label: string): LineState =>
    fitsCheckGroup(lineOf(label)) ? 'right' : valueOf(checkField(label)) === '' ? 'empty' : 'typo';
  const empty = (label: string): void => {
    for (const name of [label, checkField(label)]) fields.get(name)?.setRangeText('', 0, valueOf(name).length);
  };
  const take = (): Uint8Array<ArrayBuffer> | null => {
    const isWrapped = (label: string): boolean => label.startsWith('W');
    const isOmitted = mayOmitWrapped && labels.filter(isWrapped).every((label) => lineOf(label) === '');
    const wanted = labels.filter((label) => !isOmitted || !isWrapped(label));
    const open = wanted.find((label) => stateOf(label) !== 'right');
    if (open === undefined) {
      const text = typedSheetText(
        number,
        wanted.map((label) => [label, lineOf(label)]),
      );
      labels.forEach(empty);
      setStates({});
      return new TextEncoder().encode(text);
    }
    // A line that was cleared because of a typo keeps the `typo` state until it is valid.
    const now = labels.map(
      (label) => [label, stateOf(label) === 'empty' && states[label] === 'typo' ? 'typo' : stateOf(label)] as const,
    );
    setStates(Object.fromEntries(now));
    if (stateOf(open) === 'typo') empty(open);
    fields.get(valueOf(open) === '' ? open : checkField(open))?.focus();
    return null;
  };
  const open = labels.find((label) => states[label] !== 'right') ?? null;
  return {
    labels,
    states,
    open,
    typo: open !== null && states[open] === 'typo' ? open : null,
    register: (name) => (field) => void (field === null ? fields.delete(name) : fields.set(name, field)),
    judge: (label) => {
      const state = stateOf(label);
      if (lineOf(label) !== '' || states[label] === 'right') setStates((old) => ({ ...old, [label]: state }));
    },
    take,
  };
}

export function SheetLines({ sheet }: { sheet: TypedSheet }) {
  const { labels, states, typo } = sheet;
  return (
    <div className="sheet-lines">
      <span />
      <span className="label">{LINES.asPrinted}</span>
      <span className="label">{LINES.check}</span>
      <span />
      {labels.map((label, at) => {
        const state = states[label] ?? 'empty';
        const common = { className: 'input', type: 'password', autoComplete: 'off', 'aria-invalid': state === 'typo' };
        return (
          <Fragment key={label}>
            <span className="t3">{LINES.line(label)}</span>
            <input {...common} ref={sheet.register(label)} aria-label={LINES.line(label)} autoFocus={at === 0} />
            <input
              {...common}
              ref={sheet.register(checkField(label))}
              aria-label={LINES.checkOf(label)}
              onBlur={() => sheet.judge(label)}
            />
            <span className="s13">
              {state === 'empty' ? (
                <span className="t3">{LINES.empty}</span>
              ) : (
                <Flag tone={state === 'right' ? 'green' : 'red'}>{LINES[state]}</Flag>
              )}
            </span>
          </Fragment>
        );
      })}
      {typo !== null && (
        <Notice tone="amber">
          <span role="alert">
            <b className="semi">{LINES.doesNotFit(typo)}</b> {LINES.othersKept}
          </span>
        </Notice>
      )}
    </div>
  );
}
