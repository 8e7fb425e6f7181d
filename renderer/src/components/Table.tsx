/** A column heading. Hidden headings are for screen readers only, and numeric ones are right-aligned. */
import type { ReactNode } from 'react';
type Column = string | { hidden: string } | { numeric: string };

export function TableHead({ columns }: { columns: readonly Column[] }) {
  return (
    <thead>
      <tr>
        {columns.map((column) =>
          typeof column === 'string' ? (
            <th key={column}>{column}</th>
          ) : 'hidden' in column ? (
            <th key={column.hidden}>
              <span className="sr">{column.hidden}</span>
            </th>
          ) : (
            <th key={column.numeric} className="num">
              {column.numeric}
            </th>
          ),
        )}
      </tr>
    </thead>
  );
}

export function Table({
  columns,
  caption,
  className = '',
  children,
}: {
  columns: readonly Column[];
  caption?: string;
  className?: string;
  children: ReactNode;
}) {
  return (
    <table className={`table ${className}`}>
      {caption !== undefined && <caption className="label">{caption}</caption>}
      <TableHead columns={columns} />
      <tbody>{children}</tbody>
    </table>
  );
}
