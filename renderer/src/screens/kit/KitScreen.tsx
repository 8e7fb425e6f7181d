/** Creates, imports and opens recovery kits. Its summary is meant to be printed and kept in the laptop's case. */
import { TableHead } from '../../components/Table.tsx';
import { useState } from 'react';
import type { KitOverview, KitRow, KitStatus } from '../../../../electron/contract/kit.ts';
import { describeValidity, KIT_SUMMARY } from '../../../../electron/contract/kit-wording.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { KitDialog, ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { SavedNotice, StatusIcon, StatusWord } from '../../components/StatusLabels.tsx';
import { useEngine, useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useReloadOnReturn } from '../../use-reload-on-return.ts';
import { useSavePage } from '../../use-save-page.ts';
import { formatShortDay } from '../../wording.ts';
import { RemovedFiles, MissingItems } from './MissingItems.tsx';
import { ImportKitDialog } from './ImportKitDialog.tsx';
import { KitCards } from './KitCards.tsx';
import { OpenKitDialog } from './OpenKitDialog.tsx';
import { PackKitDialog } from './PackKitDialog.tsx';
import { BOARD, KIT, STATES } from './texts.ts';
import { useKitFolder } from './use-kit-folder.ts';
import './kit.css';

const LEGEND = Object.values(STATES);

function Rows({ title, rows, now }: { title: string; rows: readonly KitRow[]; now: number }) {
  if (rows.length === 0) return null;
  return (
    <tbody>
      <tr className="grp">
        <th colSpan={5} scope="rowgroup">
          {title}
        </th>
      </tr>
      {rows.map((row, index) => (
        <tr key={index}>
          <td>
            <StatusIcon state={STATES[row.state]} />
          </td>
          <td className="semi">{row.what}</td>
          <td>{row.found}</td>
          <td className="tn nw">{row.verified_at === null ? '–' : formatShortDay(row.verified_at, now)}</td>
          <td className="tn nw">{describeValidity(row, now, (at) => formatShortDay(at, now))}</td>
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

function Summary({ board }: { board: KitOverview }) {
  const now = Date.parse(board.at);
  return (
    <section className="card kitboard" aria-label={BOARD.title}>
      <div className="kit-head">
        <div>
          <h2>{board.laptop}</h2>
          <div className="t2">{BOARD.subtitle}</div>
        </div>
        <div className="until">
          <span className="label">{BOARD.goodUntil(board.good_until !== null)}</span>
          <b>{board.good_until === null ? STATES.unknown.word : formatShortDay(board.good_until, now)}</b>
        </div>
      </div>
      <table className="table">
        <TableHead columns={BOARD.columns} />
        <Rows title={KIT_SUMMARY.contents} rows={board.itself} now={now} />
        <Rows title={KIT_SUMMARY.data} rows={board.brings_back} now={now} />
      </table>
      {board.itself.length + board.brings_back.length === 0 && <p className="t2">{BOARD.empty}</p>}
      <Pins board={board} />
      <div className="legend">
        {LEGEND.map((state) => (
          <StatusWord key={state.word} state={state} />
        ))}
      </div>
    </section>
  );
}

type Step = 'pack' | 'import' | 'open';

/** A laptop without systems has nothing to pack, and one that only imports kits receives the next one. */
function findNextStep({ packed, imported }: KitStatus, hasSystems: boolean): Step {
  if (imported?.is_locked === true) return 'open';
  return packed !== null || (hasSystems && imported === null) ? 'pack' : 'import';
}

function Actions({ status, next, onStep }: { status: KitStatus; next: Step; onStep(step: Step): void }) {
  const labels = { pack: KIT.pack(status.packed !== null), import: KIT.import, open: KIT.open };
  return (
    <>
      {(['import', 'pack'] as const)
        .filter((step) => step !== next)
        .map((step) => (
          <Button key={step} onPress={() => onStep(step)}>
            {labels[step]}
          </Button>
        ))}
      <PrimaryButton id={`kit ${next}`} label={labels[next]} onPress={() => onStep(next)} />
    </>
  );
}

export function KitScreen({ route, home }: ScreenProps<'kit'>) {
  const { client } = useEngine();
  const board = useQuery('kit.view', {});
  const [dialog, setDialog] = useState<KitDialog | null>(route.ask ?? null);
  const choose = useKitFolder(setDialog);
  useReloadOnHomeChange(board);
  useReloadOnReturn(board);
  const print = useSavePage(async () => ({ ...(await client.call('kit.summary', {})), name: 'kit-summary.pdf' }));
  useShortcuts([{ key: 'p', label: KIT.print, run: print.run }]);
  const { imported = null, status } = board.result ?? {};
  const hasKey = home?.setup.kit_key !== undefined;
  const close = (): void => setDialog(null);
  return (
    <Page>
      <PageHead title={KIT.title} detail={KIT.introduction}>
        <Button letter="P" disabled={board.result === null} onPress={print.run}>
          {KIT.print}
        </Button>
        {status !== undefined && (
          <Actions
            status={status}
            next={findNextStep(status, (home?.systems.length ?? 0) > 0)}
            onStep={(kind) => (kind === 'import' ? void choose.run() : setDialog({ kind }))}
          />
        )}
      </PageHead>
      <ErrorMessage error={board.error ?? choose.error ?? print.error} />
      {print.path !== null && (
        <div className="kit-cards">
          <SavedNotice path={print.path} />
        </div>
      )}
      {status !== undefined && <KitCards status={status} hasKey={hasKey} />}
      {board.result !== null && <Summary board={board.result} />}
      {imported !== null && (
        <div className="card after-board">
          <MissingItems lacks={imported.lacks} number={imported.sheet.number} />
          <RemovedFiles gone={imported.gone} />
        </div>
      )}
      {dialog?.kind === 'pack' && status !== undefined && (
        <PackKitDialog last={status.packed} hasKey={hasKey} onClose={close} />
      )}
      {dialog?.kind === 'import' && (
        <ImportKitDialog folder={dialog.folder} onOpen={() => setDialog({ kind: 'open' })} onClose={close} />
      )}
      {dialog?.kind === 'open' && status?.imported != null && <OpenKitDialog kit={status.imported} onClose={close} />}
    </Page>
  );
}
