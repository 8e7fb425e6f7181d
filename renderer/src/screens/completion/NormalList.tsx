/** The list "Return to normal", with a button for each item. */
import { useState } from 'react';
import { describeProgress } from '../../../../electron/contract/home.ts';
import { describePreparation, type NormalItem } from '../../../../electron/contract/return-to-normal.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { useCall } from '../../engine-context.ts';
import { NormalItemDialog, type NormalListProps } from './NormalItemDialog.tsx';
import { ITEM_LABELS, NORMAL } from './texts.ts';
import { NightlyDialog } from '../laptop/NightlyDialog.tsx';

export function NormalList(props: NormalListProps) {
  const { list } = props;
  const [opened, setOpened] = useState<NormalItem | null>(null);
  const test = useCall('normal.verify', { incident: list.incident }, () => undefined);
  const { preparation = [] } = list;
  const close = (): void => setOpened(null);
  const row = (item: NormalItem) => {
    const due = item.state === 'done' ? null : item.kind;
    const isBusy = due === 'backup' && test.busy;
    const button = isBusy ? NORMAL.testing : NORMAL.button(item);
    const label = NORMAL.buttonFor(button, item.title);
    return (
      <li key={item.id}>
        <StatusIcon state={ITEM_LABELS[item.is_manual ? 'manual' : item.state]} />
        <span className={due === null ? 't2 anywhere' : 'med anywhere'}>{item.title}</span>
        <span className="t2">{item.detail}</span>
        {due === 'kit' ? (
          <Button label={label} to={{ screen: 'kit' }}>
            {button}
          </Button>
        ) : (
          <Button label={label} disabled={isBusy} onPress={due === 'backup' ? test.run : () => setOpened(item)}>
            {button}
          </Button>
        )}
      </li>
    );
  };
  return (
    <>
      <Card title={describeProgress(list)} label={NORMAL.title}>
        <ul className="normal-items">{list.items.map(row)}</ul>
        <ErrorMessage error={test.error} />
      </Card>
      {preparation.length > 0 && (
        <Card title={describePreparation(preparation)} label={NORMAL.preparation}>
          <ul className="normal-items">{preparation.map(row)}</ul>
        </Card>
      )}
      {opened?.kind === 'nightly' && <NightlyDialog onClose={close} />}
      {opened !== null && opened.kind !== 'nightly' && <NormalItemDialog {...props} item={opened} onClose={close} />}
    </>
  );
}
