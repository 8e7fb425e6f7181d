/** The list "Return to normal", with a button for each item. */
import { useState } from 'react';
import { describeProgress } from '../../../../electron/contract/home.ts';
import type { NormalItem } from '../../../../electron/contract/return-to-normal.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { useCall } from '../../engine-context.ts';
import { NormalItemDialog, type NormalListProps } from './NormalItemDialog.tsx';
import { ITEM_LABELS, NORMAL } from './texts.ts';

export function NormalList(props: NormalListProps) {
  const { list } = props;
  const [opened, setOpened] = useState<NormalItem | null>(null);
  const test = useCall('normal.verify', { incident: list.incident }, () => undefined);
  return (
    <Card title={describeProgress(list)} label={NORMAL.title}>
      <ul className="normal-items">
        {list.items.map((item) => {
          const isTest = item.kind === 'backup' && item.state !== 'done';
          const isBusy = isTest && test.busy;
          const button = isBusy ? NORMAL.testing : NORMAL.button(item);
          return (
            <li key={item.id}>
              <StatusIcon state={ITEM_LABELS[item.is_manual ? 'manual' : item.state]} />
              <span className={item.state === 'done' ? 't2' : 'med'}>{item.title}</span>
              <span className="t2">{item.detail}</span>
              <Button
                label={NORMAL.buttonFor(button, item.title)}
                disabled={isBusy}
                onPress={isTest ? test.run : () => setOpened(item)}
              >
                {button}
              </Button>
            </li>
          );
        })}
      </ul>
      <ErrorMessage error={test.error} />
      {opened !== null && <NormalItemDialog {...props} item={opened} onClose={() => setOpened(null)} />}
    </Card>
  );
}
