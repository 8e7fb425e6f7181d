/** Shows which services are down, and the steps and checks of each runbook that depend on them. */
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { Table } from '../../components/Table.tsx';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useState } from 'react';
import type { ServiceDependency } from '../../../../electron/contract/service-status.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useEngine } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { Dependents } from './Dependents.tsx';
import './services.css';
import { DOWN, OUTAGE, SAVE_STATUS, SERVICES, UP, dependentsText, serviceStatusTitle } from './texts.ts';

function DependencyTable({
  lines,
  dead,
  selected,
  onSelect,
  onMark,
}: {
  lines: readonly ServiceDependency[];
  dead: readonly string[];
  selected: string | null;
  onSelect(id: string): void;
  onMark(id: string): void;
}) {
  return (
    <section className="card scroll-x" aria-label={SERVICES.dependencies}>
      <Table className="dependencies" columns={SERVICES.columns}>
        {lines.map((line) => {
          const is = dead.includes(line.id);
          return (
            <tr key={line.id} aria-selected={line.id === selected} onClick={() => onSelect(line.id)}>
              <td className="nw">
                <StatusWord state={is ? DOWN : UP} />
                {is === line.dead ? '' : <span className="s12 t3"> {SERVICES.notSavedYet}</span>}
              </td>
              <td className="med">
                <button type="button" className="plain" aria-pressed={line.id === selected}>
                  {line.id}
                </button>
              </td>
              <td className="ev">{dependentsText(line)}</td>
              <td className="num">
                <Button look="quiet" label={SERVICES.markNamed(is, line.id)} onPress={() => onMark(line.id)}>
                  {SERVICES.mark(is)}
                </Button>
              </td>
            </tr>
          );
        })}
      </Table>
    </section>
  );
}

function Detail({ line }: { line: ServiceDependency }) {
  return (
    <aside className="card detail" aria-label={SERVICES.neededBy}>
      <header>
        <h2>{SERVICES.whatNeeds(line.id)}</h2>
      </header>
      <div className="body">
        {line.runbooks.map((runbook) => (
          <div key={runbook.id}>
            <h3 className="label gap">{runbook.title}</h3>
            <Dependents dependents={runbook.dependents} />
          </div>
        ))}
        {line.runbooks.length === 0 && <p className="t3">{SERVICES.notNeeded}</p>}
      </div>
    </aside>
  );
}

export function ServicesScreen() {
  const outage = useQuery('outage.view', {});
  const now = useNow();
  const view = outage.result;
  const lines = view?.lifelines ?? [];
  const marked = lines.filter((line) => line.dead).map(({ id }) => id);
  const { client } = useEngine();
  const [draft, setDraft] = useState<readonly string[] | null>(null);
  const [selected, setSelected] = useState<string | null>(null);
  const [asking, setAsking] = useState(false);
  const down = draft ?? marked;
  const changed = down.length !== marked.length || down.some((name) => !marked.includes(name));
  const line = lines.find(({ id }) => id === selected) ?? lines[0];
  const turn = (id: string): void => setDraft(down.includes(id) ? down.filter((other) => other !== id) : [...down, id]);
  const move = (by: 1 | -1): void => setSelected(neighbour(lines, ({ id }) => id === line?.id, by)?.id ?? null);
  useShortcuts([
    ...listShortcuts('service', move),
    line !== undefined && { key: 'd', label: OUTAGE.toggle, run: () => turn(line.id) },
  ]);
  const detail =
    view?.marked == null ? OUTAGE.introduction : OUTAGE.saved(view.marked.by, formatDayTime(view.marked.at, now));
  return (
    <Page>
      <PageHead title={serviceStatusTitle(view)} detail={detail}>
        {changed && <Button onPress={() => setDraft(null)}>{OUTAGE.undoChanges}</Button>}
        <PrimaryButton
          id={`outage ${down.join(' ')}`}
          label={OUTAGE.saveStatus}
          missing={changed ? undefined : OUTAGE.nothingHasChanged}
          onPress={() => setAsking(true)}
        />
      </PageHead>
      <ErrorMessage error={outage.error} />
      {view !== null && lines.length === 0 && <p className="t2">{OUTAGE.empty}</p>}
      {lines.length > 0 && (
        <div className="split2">
          <DependencyTable lines={lines} dead={down} selected={line?.id ?? null} onSelect={setSelected} onMark={turn} />
          {line !== undefined && <Detail line={line} />}
        </div>
      )}
      {asking && (
        <ConfirmDialog
          id={`mark ${down.join(' ')}`}
          title={SAVE_STATUS.title(down.length, down.join(', '))}
          label={SAVE_STATUS.submit}
          name="typed"
          onConfirm={({ by }) => client.call('outage.mark', { dead: [...down], by }).then(() => outage.reload())}
          onClose={() => {
            setAsking(false);
            setDraft(null);
          }}
        >
          <p className="t2">{SAVE_STATUS.consequence}</p>
        </ConfirmDialog>
      )}
    </Page>
  );
}
