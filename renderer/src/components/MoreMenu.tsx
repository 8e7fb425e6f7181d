import { ChevronDown, ChevronUp } from 'lucide-react';
import { type FocusEvent, useRef } from 'react';
import { Button, Menu, MenuItem, MenuTrigger, Popover } from 'react-aria-components';
import { CONTROLS } from './texts.ts';

export interface MoreItem {
  id: string;
  label: string;
  /** Shortcut key for this item. */
  letter?: string;
  danger?: boolean;
  run(): unknown;
}

const CHEVRON = { size: 14, strokeWidth: 1.75, 'aria-hidden': true } as const;

/** An overflow menu for rarely used actions, which keeps the action bar on one line. */
export function MoreMenu({
  items: offered,
  label = CONTROLS.more,
  below = false,
}: {
  /** Pass `false` for an item that is currently unavailable. */
  items: readonly (MoreItem | false)[];
  label?: string;
  below?: boolean;
}) {
  const wasOpen = useRef(false);
  // Closing the menu returns focus to its button, where Enter would reopen it instead of triggering the primary action.
  const passFocusOn = ({ target, relatedTarget }: FocusEvent): void => {
    const isFromMenu = relatedTarget === null || relatedTarget.closest('.more') !== null;
    if (wasOpen.current && isFromMenu && target instanceof HTMLElement) target.blur();
    wasOpen.current = false;
  };
  const items = offered.filter((item) => item !== false);
  if (items.length === 0) return null;
  return (
    <MenuTrigger
      onOpenChange={(isOpen) => {
        wasOpen.current = !isOpen;
      }}
    >
      <Button onFocus={passFocusOn} className={below ? 'btn btn-tall' : 'btn btn-quiet'}>
        {label}
        {below ? <ChevronDown {...CHEVRON} /> : <ChevronUp {...CHEVRON} />}
      </Button>
      <Popover className="more" placement={below ? 'bottom end' : 'top end'}>
        <Menu aria-label={label} className="places" onAction={(key) => items.find((item) => item.id === key)?.run()}>
          {items.map((item) => (
            <MenuItem
              key={item.id}
              id={item.id}
              textValue={item.label}
              className={`place${item.danger === true ? ' danger' : ''}`}
            >
              {item.label}
              {item.letter !== undefined && <kbd className="end">{item.letter}</kbd>}
            </MenuItem>
          ))}
        </Menu>
      </Popover>
    </MenuTrigger>
  );
}
