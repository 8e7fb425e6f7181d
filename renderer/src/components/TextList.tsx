import { Card } from './Card.tsx';

/** A card with a line for each item, or nothing if there are none. */
export function TextList({ title, items }: { title: string; items: readonly string[] }) {
  if (items.length === 0) return null;
  return (
    <Card title={title}>
      <ul className="body stack anywhere">
        {items.map((item) => (
          <li key={item}>{item}</li>
        ))}
      </ul>
    </Card>
  );
}
