import type { ReactNode } from 'react';

interface CardProps {
  title: string;
  /** Accessible name, for when the title alone is not descriptive enough. */
  label?: string;
  className?: string;
  children: ReactNode;
}

export function Card({ title, label = title, className = '', children }: CardProps) {
  return (
    <section className={`card ${className}`} aria-label={label}>
      <header>
        <h2>{title}</h2>
      </header>
      {children}
    </section>
  );
}
