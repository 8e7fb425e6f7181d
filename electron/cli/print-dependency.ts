import type { UnavailableDependency, Dependent } from '../contract/service-status.ts';
import type { Terminal } from './terminal.ts';

export function printDependency(terminal: Terminal, { on, because, dependents }: UnavailableDependency): void {
  terminal.line(
    `  ${terminal.paint('red', '✕')} ${on} ${because === 'marked' ? 'is marked as down' : 'is assumed to be down'}`,
  );
  for (const dependent of dependents) printDependent(terminal, dependent);
}

export function printDependent(terminal: Terminal, { kind, title, otherwise, vital }: Dependent): void {
  const way =
    otherwise === null
      ? vital
        ? terminal.paint('red', 'no alternative')
        : 'no alternative (warning only)'
      : `alternative: ${otherwise}`;
  terminal.line(`      ${kind} “${title}”: ${way}`);
}
