/** A one-page status summary of the recovery kit, meant to be printed and kept in the laptop's case. */
import { TableHead } from '../../components/Table.tsx';
import { HardDriveDownload } from 'lucide-react';
import { useState } from 'react';
import type { KitOverview, KitRow } from '../../../../electron/contract/kit.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { QrCode } from '../../components/QrCode.tsx';
import { StatusIcon, StatusWord } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { formatShortDay } from '../../wording.ts';
import { RemovedFiles, MissingItems } from './MissingItems.tsx';
import { ImportKitDialog } from './ImportKitDialog.tsx';
import { BOARD, KIT, STATES } from './texts.ts';
import './kit.css';

const LEGEND = Object.values(STATES);

function until({ state, good_until }: KitRow, now: number): string {
  if (state === 'failed') return BOARD.notGood;
  if (good_until === null) return BOARD.notKnown;
  return Date.parse(good_until) <= now ? STATES.expired.word : formatShortDay(good_until, now);
}

function Rows({ title, rows, now }: { title: string; rows: readonly KitRow[]; now: number }) {
  if (rows.length === 0) return null;
  return (
    <tbody>
      <tr className="grp">
        <th colSpan={5} scope="rowgroup">
          {title}
        </th>
      </tr>
      {rows.map((row) => (
        <tr key={row.what}>
          <td>
            <StatusIcon state={STATES[row.state]} />
          </td>
          <td className="semi">{row.what}</td>
          <td>{row.found}</td>
          <td className="tn nw">{row.verified_at === null ? '–' : formatShortDay(row.verified_at, now)}</td>
          <td className="tn nw">{until(row, now)}</td>
        </tr>
      ))}
    </tbody>
  );
}

function Pins({ board }: { board: KitOverview }) {
  if (board.pins.length === 0) return null;
  return (
    <p className="s12">
      {BOARD.pinned} {board.pins.map(({ tool, sha256 }) => `${tool} ${sha256.slice(0, 12)}`).join(', ')}.
    </p>
  );
}

function Sheet({ board }: { board: KitOverview }) {
  const now = Date.parse(board.at);
  return (
    <section className="sheet paper kitboard" aria-label={BOARD.title}>
      <header>
        <div>
          <h2>{board.laptop}</h2>
          <div className="t2">{BOARD.subtitle}</div>
        </div>
        <div className="until">
          <span className="label">{BOARD.goodUntil(board.good_until !== null)}</span>
          <b>{board.good_until === null ? STATES.unknown.word : formatShortDay(board.good_until, now)}</b>
        </div>
      </header>
      <table className="table">
        <TableHead columns={BOARD.columns} />
        <Rows title={BOARD.itself} rows={board.itself} now={now} />
        <Rows title={BOARD.bringsBack} rows={board.brings_back} now={now} />
      </table>
      {board.itself.length + board.brings_back.length === 0 && <p className="t2">{BOARD.empty}</p>}
      <Pins board={board} />
      <div className="legend">
        {LEGEND.map((state) => (
          <StatusWord key={state.word} state={state} />
        ))}
      </div>
      <footer>
        <div>
          {BOARD.asOf(board.at)}
          <div className="sign">
            {BOARD.checkedBy} <span className="hand" /> {BOARD.seal} <span className="hand short" />
          </div>
        </div>
        {board.words !== null && (
          <div className="end">
            <div>{BOARD.words}</div>
            <b className="s13">{board.words}</b>
          </div>
        )}
        {board.words !== null && <QrCode text={board.words} label={BOARD.wordsAsCode} />}
      </footer>
    </section>
  );
}

/** Prompts for the kit folder on the USB drive. `folder` is null until one is selected. */
function useChosenFolder() {
  const { dialogs } = useEngine();
  const [folder, setFolder] = useState<{ path: string; toSign: boolean } | null>(null);
  const choose = useAction(async (toSign: boolean) => {
    const path = await dialogs.chooseOpen(KIT.chooseFolder);
    if (path !== null) setFolder({ path, toSign });
  });
  return {
    folder,
    choose,
    forget: () => setFolder(null),
  };
}

export function KitScreen() {
  const board = useQuery('kit.view', {});
  const { folder, choose, forget } = useChosenFolder();
  useReloadOnHomeChange(board);
  const print = (): void => {
    if (board.result !== null) window.print();
  };
  useShortcuts([{ key: 'p', label: KIT.print, run: print }]);
  const imported = board.result?.imported ?? null;
  return (
    <Page>
      <PageHead title={KIT.title} detail={KIT.introduction}>
        <Button letter="P" disabled={board.result === null} onPress={print}>
          {KIT.print}
        </Button>
        <Button onPress={() => choose.run(true)}>{KIT.sign}</Button>
        <PrimaryButton
          id="refresh the kit"
          label={KIT.import}
          icon={<HardDriveDownload size={16} strokeWidth={1.75} aria-hidden="true" />}
          busy={choose.busy}
          onPress={() => choose.run(false)}
        />
      </PageHead>
      <ErrorMessage error={board.error} />
      <ErrorMessage error={choose.error} />
      {board.result !== null && <Sheet board={board.result} />}
      {imported !== null && (
        <div className="card after-board">
          <MissingItems lacks={imported.lacks} number={imported.sheet.number} />
          <RemovedFiles gone={imported.gone} />
        </div>
      )}
      {folder !== null && <ImportKitDialog folder={folder.path} toSign={folder.toSign} onClose={forget} />}
    </Page>
  );
}
