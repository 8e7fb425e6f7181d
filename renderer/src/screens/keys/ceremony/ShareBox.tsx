/** A masked share input that can reveal one group, word or line at a time. */
import { Eye, EyeOff, RotateCcw } from 'lucide-react';
import {
  type ClipboardEvent,
  type KeyboardEvent,
  type ReactNode,
  useLayoutEffect,
  useReducer,
  useRef,
  useState,
} from 'react';
import { Button } from '../../../components/Buttons.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { GROUP_LENGTH, type ShareBuffer } from './share-buffer.ts';
import { ENTRY } from './entry-texts.ts';

const ICON = { size: 16, strokeWidth: 1.75, 'aria-hidden': true } as const;
/** Above `MANY` groups the cells are drawn smaller, and above `MOST` they collapse into one. */
const MANY = 18;
const MAX_COUNT = 200;

interface InputCell {
  name: string;
  /** Mask dots, or the actual characters if this cell is revealed. */
  characters: string[];
  /** Caret offset within this cell, or null if the caret is elsewhere. */
  caret: number | null;
  /** Number of characters expected in an empty cell. */
  awaited: number;
}

function inputCellsOf(buffer: ShareBuffer, total: number | null, isShown: boolean): InputCell[] {
  const parts = buffer.parts();
  const { part: current, offset } = buffer.position;
  const isGrouped = buffer.form === 'characters' || buffer.form === 'text';
  const numbers = parts.map((part) => (buffer.form === 'lines' ? buffer.printedNumber(part) : null));
  const isNumbered = numbers.some((number) => number !== null);
  const typed = parts.map((part, at): InputCell => {
    const dots = buffer.form === 'words' ? GROUP_LENGTH : part.characters;
    const isOpen = isShown && at === current;
    return {
      name: isNumbered ? (numbers[at] ?? '') : String(at + 1),
      characters: isOpen ? [...buffer.show(part)] : [...'•'.repeat(dots)],
      caret: at !== current ? null : isOpen || buffer.form !== 'words' ? offset : dots,
      awaited: 0,
    };
  });
  const awaited = total === null || !isGrouped ? 0 : Math.ceil(total / GROUP_LENGTH);
  const empty = Array.from({ length: Math.max(awaited, 1, typed.length) - typed.length }, (_, at): InputCell => {
    const before = (typed.length + at) * GROUP_LENGTH;
    const isFirst = typed.length + at === 0;
    const size = Math.min(GROUP_LENGTH, (total ?? 0) - before);
    return {
      name: String(typed.length + at + 1),
      characters: [],
      caret: isFirst ? 0 : null,
      awaited: isFirst ? 0 : size,
    };
  });
  if (buffer.form !== 'lines' || !buffer.isAtEnd || buffer.takesEnter || isShown || buffer.isEmpty)
    return [...typed, ...empty];
  return [...typed.map((plate) => ({ ...plate, caret: null })), { name: '', characters: [], caret: 0, awaited: 0 }];
}

function InputCellView({
  plate: { name, characters, caret, awaited },
  onChoose,
}: {
  plate: InputCell;
  onChoose(): void;
}) {
  const own = useRef<HTMLDivElement>(null);
  const isHere = caret !== null;
  useLayoutEffect(() => {
    if (isHere) own.current?.scrollIntoView({ block: 'nearest' });
  }, [isHere]);
  const text = (from: number, to?: number): string => characters.slice(from, to).join('');
  return (
    <div ref={own} onPointerDown={onChoose}>
      <span className={isHere ? 'here' : awaited > 0 ? 'open' : ''}>
        {text(0, caret ?? 0)}
        {isHere && <i className="caret" />}
        {text(caret ?? 0)}
        {'·'.repeat(awaited)}
      </span>
      <small className={isHere ? 't1' : undefined}>{name}</small>
    </div>
  );
}

/** Returns true if the keystroke was handled. */
function applyKey(buffer: ShareBuffer, key: string): boolean {
  const { part } = buffer.position;
  if (key === 'Backspace') buffer.deleteLast();
  else if (key === 'ArrowLeft' || key === 'ArrowRight') buffer.moveBy(key === 'ArrowLeft' ? -1 : 1);
  else if (key === 'ArrowUp' || key === 'ArrowDown')
    buffer.moveToPart(key === 'ArrowUp' ? Math.max(0, part - 1) : part + 1);
  else if (key === 'Home' || key === 'End') buffer.moveToPart(key === 'Home' ? -1 : Infinity);
  else if (key === 'Enter' && buffer.form === 'lines') buffer.type('\n');
  else if ([...key].length === 1) buffer.type(key);
  else return false;
  return true;
}

interface BoxProps {
  what: string;
  buffer: ShareBuffer;
  total: number | null;
  /** Called after each change to the buffer. */
  onChange(): void;
  /** Additional buttons. */
  children?: ReactNode;
}

/** Handles keystrokes directly, because a DOM input would store the share in a string that cannot be zeroed. */
export function ShareBox({ what, buffer, total, onChange, children }: BoxProps) {
  const place = useRef<HTMLDivElement>(null);
  const [isShown, setShown] = useState(false);
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useLayoutEffect(() => {
    place.current?.focus({ preventScroll: true });
  }, []);
  const change = (act: () => unknown): void => {
    act();
    redraw();
    onChange();
    place.current?.focus({ preventScroll: true });
  };
  const toggle = (): void => change(() => setShown(!isShown));
  const clearPart = (): void => change(() => buffer.clearGroup());
  const part = ENTRY.part(buffer.form);
  useShortcuts([
    { key: 'Backspace', ctrl: true, label: ENTRY.clear(part), run: clearPart },
    { key: 'g', ctrl: true, label: ENTRY.show(false, part), run: toggle },
  ]);
  const press = (event: KeyboardEvent): void => {
    const isCommand = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState('AltGraph');
    if (isCommand || !applyKey(buffer, event.key)) return;
    event.preventDefault();
    change(() => null);
  };
  const paste = (event: ClipboardEvent): void => {
    event.preventDefault();
    change(() => buffer.type(event.clipboardData.getData('text/plain')));
  };
  const { length, form } = buffer;
  const unit = ENTRY.unit(form === 'words');
  const plates = inputCellsOf(buffer, total, isShown);
  const layout = form === 'lines' ? ' in-lines' : form === 'words' ? ' in-words' : plates.length > MANY ? ' many' : '';
  return (
    <>
      <div
        ref={place}
        className={`groups${layout}`}
        role="textbox"
        aria-label={total === null ? ENTRY.typed(what, length, unit) : ENTRY.typedOf(what, length, total, unit)}
        tabIndex={0}
        data-keys={buffer.takesEnter ? 'text' : 'line'}
        onKeyDown={press}
        onPaste={paste}
      >
        {plates.length > MAX_COUNT ? (
          <p className="long tn">{ENTRY.hiddenLength(length.toLocaleString('en'))}</p>
        ) : (
          plates.map((plate, at) => (
            <InputCellView key={at} plate={plate} onChoose={() => change(() => buffer.moveToPart(at))} />
          ))
        )}
      </div>
      <div className="row wrap">
        {children}
        {length > 0 && (
          <>
            <Button look="quiet" onPress={toggle}>
              {isShown ? <EyeOff {...ICON} /> : <Eye {...ICON} />}
              {ENTRY.show(isShown, part)} <kbd>Ctrl G</kbd>
            </Button>
            <Button look="quiet" onPress={clearPart}>
              <RotateCcw {...ICON} />
              {ENTRY.clear(part)} <kbd>Ctrl Backspace</kbd>
            </Button>
            <Button look="quiet" onPress={() => change(() => buffer.wipe())}>
              {ENTRY.clearAll}
            </Button>
            <span className="s13 t2">{ENTRY.howToCorrect(part)}</span>
          </>
        )}
      </div>
    </>
  );
}
