/** Where everything on a server comes back from, and what its recovery needs. */
import { type ReactNode, useEffect, useRef, useState } from 'react';
import type {
  RecoveryNeed,
  StorageEntry,
  StorageRow,
  StorageView,
} from '../../../../../electron/contract/storage-view.ts';
import { describeSaved, type SavedEdit } from '../../../../../electron/contract/system-settings.ts';
import type { SystemView } from '../../../../../electron/contract/system-view.ts';
import { formatBytes } from '../../../../../electron/contract/wording.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { Card } from '../../../components/Card.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { DATA } from '../../add-system/texts.ts';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { Table } from '../../../components/Table.tsx';
import { SNAPSHOT } from '../texts.ts';
import { type Decision, DecisionDialog } from './DecisionDialog.tsx';
import { STORAGE } from './texts.ts';

/** Each decision makes room for the next item. */
const MAX_UNDECIDED = 5;
const BUTTONS = { select: DATA.select, exclude: DATA.exclude, change: STORAGE.change };

/** Renders the button that opens a decision. */
type ButtonOf = (decision: Decision) => ReactNode;

function Line({
  row,
  text,
  bytes,
  children,
}: {
  row: StorageRow;
  text: string;
  bytes: number | null;
  children: ReactNode;
}) {
  return (
    <li>
      <b className="med">
        <i className={`swatch is-${row.group}`} />
        {row.label}
      </b>
      <p>{text}</p>
      <span className="tn nw">{bytes !== null && formatBytes(bytes)}</span>
      <div className="row">{children}</div>
    </li>
  );
}

function Lines({ row, buttonOf, onBrowse }: { row: StorageRow; buttonOf: ButtonOf; onBrowse(): void }) {
  const undecided = row.group === 'no-backup' ? row.entries.slice(0, MAX_UNDECIDED) : [];
  const rest = row.entries.length - undecided.length;
  const bytes = undecided.reduce((left, entry) => left - (entry.bytes ?? 0), row.bytes);
  const button = (action: Decision['action'], { id, name }: StorageEntry) =>
    id !== undefined && buttonOf({ action, id, name });
  return (
    <>
      {undecided.map((entry) => (
        <Line key={entry.id ?? entry.name} row={row} text={STORAGE.describe(entry)} bytes={entry.bytes}>
          {entry.kind !== undefined && button('select', entry)}
          {button('exclude', entry)}
        </Line>
      ))}
      {rest > 0 && (
        <Line row={row} text={undecided.length === 0 ? row.detail : STORAGE.rest(rest)} bytes={bytes || null}>
          <Button label={STORAGE.actionFor(STORAGE.browse, row.label)} onPress={onBrowse}>
            {STORAGE.browse}
          </Button>
        </Line>
      )}
    </>
  );
}

function NeedsCard({ needs, buttonOf }: { needs: readonly RecoveryNeed[]; buttonOf: ButtonOf }) {
  return (
    <Card title={STORAGE.needs}>
      <ul className="storage-lines">
        {needs.map(({ label, value, exclusion }, index) => (
          <li key={index}>
            <b className="med">{label}</b>
            <p className="long">{value}</p>
            <div className="row">{exclusion && buttonOf({ ...exclusion, action: 'change', name: label })}</div>
          </li>
        ))}
      </ul>
    </Card>
  );
}

interface Props {
  view: SystemView;
  storage: StorageView;
  /** Shown between the two cards. */
  children: ReactNode;
  onChanged(): void;
}

const MAX_ROWS = 500;

/** Lists what is in one row of a server's storage. */
function BrowseDialog({ row, onClose }: { row: StorageRow; onClose(): void }) {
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

export function StorageCards({ view, storage: { rows, needs }, children, onChanged }: Props) {
  const [browsed, setBrowsed] = useState<StorageRow | null>(null);
  const [decision, setDecision] = useState<Decision | null>(null);
  const [saved, setSaved] = useState<SavedEdit | null>(null);
  const buttonOf: ButtonOf = (wanted) =>
    view.fixed === null && (
      <Button
        label={STORAGE.actionFor(BUTTONS[wanted.action], wanted.name)}
        onPress={() => {
          setSaved(null);
          setDecision(wanted);
        }}
      >
        {BUTTONS[wanted.action]}
      </Button>
    );
  const onSaved = (result: SavedEdit): void => {
    setDecision(null);
    setSaved(result);
    onChanged();
  };
  return (
    <>
      {saved !== null && <Saved {...saved} />}
      <Card title={STORAGE.title}>
        <div className="storage-map" aria-hidden="true">
          {rows.map(({ group, bytes }) => (
            <i key={group} className={`swatch is-${group}`} style={{ flexGrow: bytes }} />
          ))}
        </div>
        <ul className="storage-lines">
          {rows.map((row) => (
            <Lines key={row.group} row={row} buttonOf={buttonOf} onBrowse={() => setBrowsed(row)} />
          ))}
        </ul>
      </Card>
      {children}
      <NeedsCard needs={needs} buttonOf={buttonOf} />
      {browsed !== null && <BrowseDialog row={browsed} onClose={() => setBrowsed(null)} />}
      {decision !== null && (
        <DecisionDialog
          system={view.row.system}
          decision={decision}
          onSaved={onSaved}
          onClose={() => setDecision(null)}
        />
      )}
    </>
  );
}

/** It takes the focus, because the button that opened the dialog goes away with its line. */
function Saved({ signed, warnings }: SavedEdit) {
  const notice = useRef<HTMLDivElement>(null);
  useEffect(() => notice.current?.focus(), []);
  return (
    <div ref={notice} role="status" tabIndex={-1}>
      <Notice tone={signed && warnings.length === 0 ? 'green' : 'amber'} shape="confirmed">
        {[describeSaved(signed), ...warnings].join(' ')}
      </Notice>
    </div>
  );
}
