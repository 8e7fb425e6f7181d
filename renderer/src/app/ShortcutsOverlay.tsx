/** Lists the keyboard shortcuts of the current screen. Opened with `?`. */
import { useState } from 'react';
import { Button } from '../components/Buttons.tsx';
import { DialogBox } from '../components/DialogBox.tsx';
import { useShortcutManager } from '../shortcuts/use-shortcuts.tsx';
import { KEY_NAMES, SHORTCUTS } from './texts.ts';

export function ShortcutsOverlay({ onClose }: { onClose(): void }) {
  const manager = useShortcutManager();
  // Read the bindings once, before the overlay pushes its own shortcut layer.
  const [{ primary, bindings }] = useState(() => manager.bindings(0));
  const rows = [
    ['Enter', primary?.label ?? SHORTCUTS.noMainButton],
    ['Esc', SHORTCUTS.escapeKey],
    ...bindings.map(({ ctrl = false, shift = false, key, label }) => [
      SHORTCUTS.key(ctrl, shift, KEY_NAMES[key] ?? key.toUpperCase()),
      label,
    ]),
  ];
  return (
    <DialogBox title={SHORTCUTS.title} onClose={onClose} actions={<Button onPress={onClose}>{SHORTCUTS.close}</Button>}>
      <dl className="kv keylist">
        {rows.map(([key, label]) => (
          <div key={`${key} ${label}`} className="pair">
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{label}</dd>
          </div>
        ))}
      </dl>
      <p className="s12 t3 gap-top">{SHORTCUTS.hint}</p>
    </DialogBox>
  );
}
