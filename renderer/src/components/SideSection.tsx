/** A side panel section with a heading, an optional count or status, and content. */
import type { ReactNode } from 'react';

type SideSectionProps = { title: ReactNode; end?: ReactNode; children: ReactNode };

export function SideSection({ title, end, children }: SideSectionProps) {
  return (
    <section>
      <h2>
        {title}
        {end !== undefined && <span className="end">{end}</span>}
      </h2>
      {children}
    </section>
  );
}

/** A two-column list of keys and values. */
export function Pairs({
  rows,
  className = '',
  mono = false,
}: {
  rows: readonly (readonly [string, ReactNode])[];
  className?: string;
  mono?: boolean;
}) {
  return rows.length === 0 ? null : (
    <dl className={`kv ${className}`}>
      {rows.map(([name, value]) => (
        <div key={name} className="pair">
          <dt>{name}</dt>
          <dd className={mono ? 'mono s12' : undefined}>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A side panel section that contains a list. Without items, it shows `empty`, or is hidden if `empty` is not set. */
export function SideList({ empty, children, ...head }: SideSectionProps & { empty?: string; children: ReactNode[] }) {
  if (children.length === 0 && empty === undefined) return null;
  return (
    <SideSection {...head}>
      <ul>{children.length === 0 ? <li className="t3">{empty}</li> : children}</ul>
    </SideSection>
  );
}
