/** Lists all runbooks on this laptop. Invalid ones are shown with their error. */
import { useState } from 'react';
import type { AddedRunbooks } from '../../../../electron/contract/added-runbooks.ts';
import type { OpenFileRequest } from '../../../../electron/contract/bridge.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { useNavigation } from '../../app/navigation.ts';
import type { ScreenProps } from '../../app/route.ts';
import { useDroppedFiles } from '../../app/use-dropped-files.ts';
import { Button, PrimaryButton, ScreenLink } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Flag, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { SIGNATURE_LABELS } from '../../components/texts.ts';
import { useAction, useEngine, useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { AddedTable } from './AddedTable.tsx';
import { AddRunbookDialog } from './AddRunbookDialog.tsx';
import { ADDED, RUNBOOKS } from './texts.ts';
import { useReloadOnReturn } from '../../use-reload-on-return.ts';
import './runbooks.css';
import { systemName } from '../../wording.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';

interface Signing {
  added: readonly AddedRunbooks[];
  onSign(from: string): void;
}

/** Built-in examples do not need a signature, so no warning is shown for them. */
function Signature({ row: { signature, example } }: { row: RunbookRow }) {
  if (example === true && signature.state === 'unsigned')
    return <span className="t3">{RUNBOOKS.cameWithBlackstart}</span>;
  return (
    <>
      <StatusWord state={SIGNATURE_LABELS[signature.state]} />
      {signature.signers.length > 0 && <div className="s12 t3">{signature.signers.join(', ')}</div>}
      {signature.reason !== undefined && <div className="s12 t3">{signature.reason}</div>}
    </>
  );
}

function Row({ row, added, onSign }: Signing & { row: RunbookRow }) {
  const { start } = useNavigation();
  const source = added.find(({ runbooks }) => runbooks.some(({ path }) => path === row.path));
  return (
    <tr>
      <td>
        {row.error === null ? (
          <ScreenLink className="semi" to={{ screen: 'runbook', id: row.id }}>
            {row.title}
          </ScreenLink>
        ) : (
          <b className="semi">{row.title}</b>
        )}
        {row.draft === true && (
          <div>
            <Flag tone="amber">{RUNBOOKS.draft}</Flag>
          </div>
        )}
        {row.error !== null && <div className="tx c-red s12">{row.error}</div>}
        <div className="t3 s12 mono cut path" title={row.path}>
          {row.path.split(/[/\\]/u).slice(-2).join('/')}
        </div>
      </td>
      <td>{systemName(row.system)}</td>
      <td>{row.severity}</td>
      <td className="num">{row.steps}</td>
      <td>
        <Signature row={row} />
      </td>
      <td className="num nw">
        {row.error !== null && <Button to={{ screen: 'editor', path: row.path }}>{RUNBOOKS.edit}</Button>}
        {row.error === null && (
          <span className="row end">
            {source !== undefined && row.signature.state !== 'signed' && (
              <Button label={ADDED.named(ADDED.sign, row.title)} onPress={() => onSign(source.from)}>
                {ADDED.sign}
              </Button>
            )}
            <Button to={{ screen: 'system', runbook: row.id }} label={RUNBOOKS.readinessOf(row.title)}>
              {RUNBOOKS.readiness}
            </Button>
            <Button onPress={() => start({ runbook: row.id, mode: 'rehearsal' })} label={RUNBOOKS.runNamed(row.title)}>
              {RUNBOOKS.run}
            </Button>
          </span>
        )}
      </td>
    </tr>
  );
}

function Rows({ title, rows, ...signing }: Signing & { title: string; rows: readonly RunbookRow[] }) {
  return rows.length === 0 ? null : (
    <section className="card scroll-x runbook-table" aria-label={title}>
      <Table columns={[title, ...RUNBOOKS.columns]}>
        {rows.map((row) => (
          <Row key={`${row.id} ${row.path}`} row={row} {...signing} />
        ))}
      </Table>
    </section>
  );
}

export function RunbooksScreen({ route }: ScreenProps<'runbooks'>) {
  const { dialogs } = useEngine();
  const { start, go } = useNavigation();
  const list = useQuery('runbook.list', {});
  const own = useQuery('runbook.added', {});
  useReloadOnHomeChange(list);
  useReloadOnHomeChange(own);
  useReloadOnReturn(list);
  useReloadOnReturn(own);
  // Multiple dropped files are added one at a time.
  const [[adding, ...waiting], setAdding] = useState(route.add ?? []);
  useDroppedFiles(true, setAdding);
  const choose = useAction(async (request: OpenFileRequest) => {
    const path = await dialogs.chooseOpen(request);
    if (path !== null) setAdding([path]);
  });
  const addFile = () => choose.run(RUNBOOKS.chooseFile);
  const addFolder = () => choose.run(RUNBOOKS.chooseFolder);
  useShortcuts([
    { key: 'n', label: RUNBOOKS.create, run: () => go({ screen: 'new-runbook' }) },
    { key: 'a', label: RUNBOOKS.addFile, run: addFile },
    { key: 'f', label: RUNBOOKS.addFolder, run: addFolder },
  ]);
  const added = own.result?.added ?? [];
  const rows = list.result?.runbooks ?? [];
  const mine = rows.filter(({ example }) => example !== true);
  const examples = rows.filter(({ example }) => example === true);
  const signing = { added, onSign: (from: string) => setAdding([from]) };
  return (
    <Page>
      <Breadcrumbs current={RUNBOOKS.title} />
      <PageHead
        title={list.result === null ? RUNBOOKS.title : RUNBOOKS.count(mine.length, examples.length)}
        detail={RUNBOOKS.detail(
          rows.filter((row) => row.error !== null).length,
          mine.some(({ signature }) => signature.state === 'unsigned'),
        )}
      >
        <Button letter="N" to={{ screen: 'new-runbook' }}>
          {RUNBOOKS.create}
        </Button>
        <Button letter="A" onPress={addFile}>
          {RUNBOOKS.addFile}
        </Button>
        <Button letter="F" onPress={addFolder}>
          {RUNBOOKS.addFolder}
        </Button>
        <PrimaryButton id="run" label={RUNBOOKS.runAny} onPress={() => start({ runbook: null, mode: 'rehearsal' })} />
      </PageHead>
      <ErrorMessage error={list.error ?? own.error ?? choose.error} />
      <Rows title={RUNBOOKS.own} rows={mine} {...signing} />
      {added.length > 0 && (
        <details className="folded added-sources">
          <summary>{ADDED.unfold}</summary>
          <AddedTable added={added} onUpdate={signing.onSign} />
        </details>
      )}
      <Rows title={RUNBOOKS.examples} rows={examples} {...signing} />
      {adding !== undefined && <AddRunbookDialog key={adding} path={adding} onClose={() => setAdding(waiting)} />}
    </Page>
  );
}
