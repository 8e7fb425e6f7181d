/** Prints where everything on a server comes back from, and what its recovery needs. */
import type { StorageView } from '../contract/storage-view.ts';
import { formatBytes } from '../contract/wording.ts';
import { formatColumns } from './format-columns.ts';
import type { Terminal } from './terminal.ts';

export function printStorage(terminal: Terminal, { headline, rows, needs }: StorageView): void {
  const lines = formatColumns(rows.map(({ label, bytes, detail }) => [`  ${label}`, formatBytes(bytes), detail]));
  terminal.line('', `Storage: ${headline}`);
  for (const [index, line] of lines.entries())
    terminal.line(rows[index]?.group === 'no-backup' ? terminal.paint('red', line) : line);
  terminal.line('', 'A recovery needs:', ...needs.map(({ label, value }) => `  ${label}: ${value}`));
}
