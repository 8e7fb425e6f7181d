/** Lists what is in one row of a server's storage. */
import { useState } from 'react';
import type { StorageRow } from '../../../../../electron/contract/storage-view.ts';
import { formatBytes } from '../../../../../electron/contract/wording.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { Table } from '../../../components/Table.tsx';
import { SNAPSHOT } from '../texts.ts';
import { STORAGE } from './texts.ts';

const MAX_ROWS = 500;

export function BrowseDialog({ row, onClose }: { row: StorageRow; onClose(): void }) {
  const [filter, setFilter] = useState('');
  const entries = row.entries.filter(({ name }) => name.toLowerCase().includes(filter.trim().toLowerCase()));
  const hasSizes = row.group !== 'software';
  const close = <PrimaryButton id={`close ${row.group}`} label={SNAPSHOT.close} onPress={onClose} />;
  return (
    <DialogBox wide title={row.label} actions={close} onClose={onClose}>
      <div className="stack loose">
        <TextField autoFocus label={STORAGE.filter} value={filter} onChange={setFilter} />
        <div className="storage-entries" tabIndex={0}>
          <Table columns={hasSizes ? STORAGE.columns : STORAGE.packageColumns}>
            {entries.slice(0, MAX_ROWS).map(({ name, note, files, bytes }, index) => (
              <tr key={index}>
                <td className="mono s12">{name}</td>
                <td className="t2">{note}</td>
                {hasSizes && <td className="num nw">{files}</td>}
                {hasSizes && <td className="num nw">{bytes !== null && formatBytes(bytes)}</td>}
              </tr>
            ))}
          </Table>
          <p className="s13 t2" role="status">
            {entries.length === 0 && STORAGE.noMatch}
            {entries.length > MAX_ROWS && STORAGE.more(entries.length - MAX_ROWS)}
          </p>
        </div>
      </div>
    </DialogBox>
  );
}
