/** The Runbooks tab of a system: its runbooks, and the selected one to read. */
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { type ReaderProps, RunbookReader } from './RunbookReader.tsx';
import { RunbookTable } from './RunbookTable.tsx';
import { useRunbookFiles } from './use-runbook-files.tsx';

export function RunbooksTab({ rows, ...reader }: ReaderProps & { rows: readonly RunbookRow[] }) {
  const { id, onSelect } = reader;
  const files = useRunbookFiles([], id);
  const selected = rows.find((row) => row.error === null && [row, ...(row.parts ?? [])].some((one) => one.id === id));
  return (
    <>
      {rows.length > 0 && (
        <RunbookTable rows={rows} selected={selected} onSelect={onSelect} onEdit={files.edit} onUpdate={files.add} />
      )}
      {selected !== undefined && <RunbookReader key={id} {...reader} />}
      {files.dialog}
    </>
  );
}
