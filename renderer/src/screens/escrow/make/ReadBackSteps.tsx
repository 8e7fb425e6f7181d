/** Reads back each printed sheet. The key is then reconstructed from the sheets and tested against a backup. */
import { type ReactNode, useRef, useState } from 'react';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import type {
  EscrowKeyView,
  KeyVersionView,
  ShareRow,
  VerificationRecord,
} from '../../../../../electron/contract/escrow-register.ts';
import type { SheetProgress } from '../../../../../electron/contract/escrow-sheets.ts';
import type { EscrowSetupView } from '../../../../../electron/contract/sheet-methods.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { RadioField } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { useNow } from '../../../use-now.ts';
import { formatDayTime } from '../../../wording.ts';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { PrintChoice, usePrinting } from './PrintStep.tsx';
import { ProveStep } from './ProveStep.tsx';
import { readSheetFiles } from './read-sheet-files.ts';
import { SheetLines, useTypedSheet } from './SheetLines.tsx';
import { LINES, MAKE, PEOPLE, PRINT, READ } from './texts.ts';
import { TYPED_SHEET } from '../../../../../electron/contract/sheet-lines.ts';

interface Props {
  way: WizardState;
  view: EscrowKeyView;
  version: KeyVersionView;
  sheets: SheetProgress;
  making: EscrowSetupView;
  onMaking(making: EscrowSetupView): void;
}

const nameOf = ({ custody }: ShareRow): string => custody?.custodian ?? READ.nobody;

export function ReadBackSteps(props: Props) {
  const { way, view, version, sheets, making } = props;
  const [absent, setAbsent] = useState<readonly number[]>([]);
  const [picked, setPicked] = useState<number | null>(null);
  const [isScan, setScan] = useState(false);
  const [record, setRecord] = useState<VerificationRecord | null>(null);
  const held = making.held?.sheets ?? [];
  const needed = sheets.is_proven ? 0 : version.threshold - held.length;
  const here = version.shares.filter(({ x }) => !absent.includes(x) && !held.includes(x));
  const share =
    here.find(({ x }) => x === picked) ??
    here.find(({ x }) => sheets.unread.includes(x)) ??
    (needed > 0 ? here[0] : undefined);
  const pick = (x: number): void => {
    setAbsent(absent.filter((one) => one !== x));
    setPicked(x);
  };
  const list = (open?: { head: ReactNode; body: ReactNode }): ReactNode => (
    <ul className="make-sheets">
      {version.shares.map((row) =>
        row === share && open !== undefined ? (
          <li key={row.x} aria-current="true">
            <Who row={row}>{open.head}</Who>
            {open.body}
          </li>
        ) : (
          <li key={row.x}>
            <Who row={row}>
              <SheetState
                row={row}
                isAbsent={absent.includes(row.x)}
                onPick={held.includes(row.x) || (needed <= 0 && row.last?.ok === true) ? null : pick}
              />
            </Who>
          </li>
        ),
      )}
    </ul>
  );
  if (share !== undefined)
    return (
      <ReadSheet
        key={share.x}
        {...props}
        share={share}
        list={list}
        needed={needed}
        isScan={isScan}
        onScan={setScan}
        onAbsent={() => setAbsent([...absent, share.x])}
      />
    );
  if (needed <= 0)
    return (
      <ProveStep
        way={way}
        view={view}
        version={version}
        sheets={sheets}
        record={record}
        onRecord={setRecord}
        list={list()}
      />
    );
  return (
    <MakeFrame
      way={{ ...way, leaveLabel: null }}
      step="read"
      title={READ.nobodyTitle}
      lead={READ.nobodyLead}
      actions={<PrimaryButton id="finish later" label={MAKE.later} onPress={way.leave} />}
    >
      {list()}
    </MakeFrame>
  );
}

function Who({ row, children }: { row: ShareRow; children: ReactNode }) {
  return (
    <div className="make-who">
      <span className="t3">{PEOPLE.sheet(row.x)}</span>
      <b className="semi">{nameOf(row)}</b>
      {children}
    </div>
  );
}

function SheetState({
  row,
  isAbsent,
  onPick,
}: {
  row: ShareRow;
  isAbsent: boolean;
  onPick: ((x: number) => void) | null;
}) {
  const now = useNow();
  const { last } = row;
  return (
    <>
      {last === null ? (
        <Flag tone="grey">{isAbsent ? READ.absent : READ.next}</Flag>
      ) : (
        <Flag tone={last.ok ? 'green' : 'red'}>{last.ok ? READ.matches : READ.failed}</Flag>
      )}
      <span className="row">
        {last?.ok === true && <span className="s13 t3">{READ.readAt(formatDayTime(last.at, now))}</span>}
        {onPick !== null && (
          <Button look="quiet" label={READ.readNowOf(nameOf(row), last !== null)} onPress={() => onPick(row.x)}>
            {READ.readNow(last !== null)}
          </Button>
        )}
      </span>
    </>
  );
}

interface ReadProps extends Props {
  share: ShareRow;
  needed: number;
  isScan: boolean;
  list(open: { head: ReactNode; body: ReactNode }): ReactNode;
  onScan(isScan: boolean): void;
  onAbsent(): void;
}

function ReadSheet({ way, view, sheets, making, onMaking, share, needed, isScan, list, onScan, onAbsent }: ReadProps) {
  const { client } = useEngine();
  const { layout, unread } = sheets;
  const sheet = useTypedSheet(layout, layout.share_lines === 0 ? null : share.x);
  const picker = useRef<HTMLInputElement>(null);
  const [isHardToRead, setHardToRead] = useState(false);
  const name = nameOf(share);
  const read = useAction(async (files?: readonly File[]) => {
    const bytes = files === undefined ? sheet.take() : await readSheetFiles(files);
    if (bytes === null) return;
    const label = files?.[0]?.name.slice(0, 200) ?? TYPED_SHEET;
    const reading = await client
      .call('sheets.read', { key: view.key, sheet: { label, bytes } })
      .finally(() => bytes.fill(0));
    onMaking(reading.making);
    if (reading.result !== 'match') throw new EngineError('bad', reading.detail, { hint: READ.wrongHint });
  });
  const head = (
    <>
      <Flag tone="amber">{READ.now(isScan)}</Flag>
      <RadioField
        inline
        hideLegend
        legend={READ.way}
        value={isScan ? 'scan' : 'type'}
        onChange={(value) => onScan(value === 'scan')}
        options={[
          { value: 'type', label: READ.typeIt },
          { value: 'scan', label: READ.scanIt },
        ]}
      />
    </>
  );
  const body = (
    <>
      <div hidden={isScan}>
        <SheetLines sheet={sheet} />
      </div>
      <div className="make-below">
        {isScan && <p className="t2">{READ.scanHint}</p>}
        <div className="row wrap">
          {isScan && (
            <FileButton picker="sheet" multiple source={picker} onFiles={read.run}>
              {LINES.scan}
            </FileButton>
          )}
          <Button onPress={() => setHardToRead(true)}>{READ.hardToRead}</Button>
          <Button onPress={onAbsent}>{READ.notHere(name)}</Button>
        </div>
      </div>
    </>
  );
  const isFirstReading = unread.includes(share.x);
  const closeDialog = (): void => setHardToRead(false);
  return (
    <MakeFrame
      way={way}
      step={isFirstReading ? 'read' : 'prove'}
      title={READ.title(name, isScan, isScan ? null : sheet.typo)}
      lead={isFirstReading || needed <= 0 ? READ.lead : READ.leadAgain(needed)}
      error={read.error}
      actions={
        <PrimaryButton
          id={`read sheet ${share.x}`}
          label={isScan ? LINES.scan : LINES.submit(sheet.open, sheet.typo !== null)}
          busy={read.busy}
          onPress={() => (isScan ? picker.current?.click() : read.run())}
        />
      }
    >
      {list({ head, body })}
      {isHardToRead && making.draft !== null && <PrintAgainDialog id={view.key} x={share.x} onClose={closeDialog} />}
      {isHardToRead && making.draft === null && (
        <DialogBox
          title={READ.againTitle(share.x)}
          onClose={closeDialog}
          actions={
            <PrimaryButton
              id="split again"
              label={READ.splitAgain}
              to={{ screen: 'make-escrow', key: view.key, as: 'reshare' }}
            />
          }
        >
          <p>{READ.gone}</p>
        </DialogBox>
      )}
    </MakeFrame>
  );
}

function PrintAgainDialog({ id, x, onClose }: { id: string; x: number; onClose(): void }) {
  const printing = usePrinting(id, x);
  return (
    <FormDialog
      wide
      title={READ.againTitle(x)}
      id={`print sheet ${x}`}
      label={PRINT.submit(printing.isPdf)}
      submit={printing.print}
      onClose={onClose}
    >
      <p>{READ.destroyBad}</p>
      <PrintChoice printing={printing} />
    </FormDialog>
  );
}
