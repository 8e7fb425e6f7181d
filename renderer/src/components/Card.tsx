import type { ReactNode } from 'react';

interface CardProps {
  title: string;
  /** Accessible name, for when the title alone is not descriptive enough. */
  label?: string;
  className?: string;
  /** Shown at the end of the header. */
  action?: ReactNode;
  children: ReactNode;
}

export function Card({ title, label = title, className = '', action, children }: CardProps) {
  return (
    <section className={`card ${className}`} aria-label={label}>
      <header>
        <h2>{title}</h2>
        {action !== undefined && <div className="end">{action}</div>}
      </header>
      {children}
    </section>
  );
}
