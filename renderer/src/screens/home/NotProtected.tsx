/** What runs on a server and belongs to no system. The proposal for a server shows the same lines. */
import type { ReactNode } from 'react';
import type { UnprotectedItem } from '../../../../electron/contract/not-protected.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import type { GlyphTone } from '../../components/Glyph.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { useAction } from '../../engine-context.ts';
import { UNPROTECTED } from './texts.ts';

type Described = Pick<UnprotectedItem, 'title' | 'detail'>;

export function ItemLine({ tone, item, children }: { tone: GlyphTone; item: Described; children?: ReactNode }) {
  return (
    <li>
      <Flag tone={tone}>{capitalize(item.title)}</Flag>
      <p>{item.detail}</p>
      <div className="row">{children}</div>
    </li>
  );
}

export function IgnoredItems({
  items,
  undo,
}: {
  items: readonly UnprotectedItem[];
  undo(item: UnprotectedItem): Promise<void>;
}) {
  const undoing = useAction(undo);
  const [first] = items;
  if (first === undefined) return null;
  return (
    <details className="folded s13">
      <summary>{UNPROTECTED.ignored(items.length, first.server)}</summary>
      <ul className="card item-lines">
        {items.map((item) => (
          <ItemLine key={item.id} tone="grey" item={{ title: item.title, detail: item.ignored ?? '' }}>
            <Button label={UNPROTECTED.actionOn(UNPROTECTED.undo, item.title)} onPress={() => undoing.run(item)}>
              {UNPROTECTED.undo}
            </Button>
          </ItemLine>
        ))}
      </ul>
      <ErrorMessage error={undoing.error} />
    </details>
  );
}

interface IgnoreProps {
  item: Described;
  children?: ReactNode;
  ignore(reason: string): Promise<void>;
  onClose(): void;
}

export function IgnoreDialog({ item: { title, detail }, children, ignore, onClose }: IgnoreProps) {
  return (
    <ConfirmDialog
      id={`ignore ${title}`}
      title={capitalize(title)}
      label={UNPROTECTED.confirm}
      reason={UNPROTECTED.reason}
      afterFields={children}
      onConfirm={({ reason }) => ignore(reason)}
      onClose={onClose}
    >
      <p className="t2 anywhere">{detail}</p>
    </ConfirmDialog>
  );
}
