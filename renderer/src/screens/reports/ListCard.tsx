/** A card with a table that starts with its first rows, so that a long list does not hide the cards below it. */
import { useState, type ComponentProps, type ReactNode } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { Table } from '../../components/Table.tsx';

const MORE_ROWS = 20;

interface ListCardProps<T> {
  texts: { title: string; columns: ComponentProps<typeof Table>['columns']; more: string };
  items: readonly T[];
  /** The number of rows to show at first. */
  shown: number;
  className?: string;
  children(item: T): ReactNode;
}

export function ListCard<T>({ texts, items, shown, className = '', children }: ListCardProps<T>) {
  const [limit, setLimit] = useState(shown);
  if (items.length === 0) return null;
  return (
    <Card title={texts.title} className="scroll-x">
      <Table className={className} columns={texts.columns}>
        {items.slice(0, limit).map(children)}
      </Table>
      {items.length > limit && (
        <p className="card-foot">
          <Button onPress={() => setLimit(limit + MORE_ROWS)}>{texts.more}</Button>
        </p>
      )}
    </Card>
  );
}
