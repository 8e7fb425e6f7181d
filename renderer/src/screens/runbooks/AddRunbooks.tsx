/** Adds a system from a runbook file, a plan, a template or an empty page. It also lists the files that failed to load. */
import type { OpenFileRequest } from '../../../../electron/contract/bridge.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Table } from '../../components/Table.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { RunbookTable } from './RunbookTable.tsx';
import { RUNBOOKS, TEMPLATES } from './texts.ts';
import { useRunbookFiles } from './use-runbook-files.tsx';
import { useRunbookList } from './use-runbook-list.ts';
import '../system/system.css';

function Sources({ onAdd }: { onAdd(paths: string[]): void }) {
  const { client, dialogs } = useEngine();
  const { go } = useNavigation();
  const templates = useQuery('runbook.templates', {});
  const choose = useAction(async (request: OpenFileRequest) => {
    const path = await dialogs.chooseOpen(request);
    if (path !== null) onAdd([path]);
  });
  const copy = useAction(async (name: string) => {
    const into = await dialogs.chooseOpen(TEMPLATES.chooseFolder);
    if (into !== null) onAdd([(await client.call('prove.starter', { name, into })).path]);
  });
  const actions = [
    { key: 'p', label: RUNBOOKS.importPlan, run: () => go({ screen: 'editor' }) },
    { key: 'a', label: RUNBOOKS.addFile, run: () => choose.run(RUNBOOKS.chooseFile) },
    { key: 'f', label: RUNBOOKS.addFolder, run: () => choose.run(RUNBOOKS.chooseFolder) },
    { key: 'n', label: RUNBOOKS.create, run: () => go({ screen: 'editor', source: { empty: true } }) },
  ];
  useShortcuts(actions);
  return (
    <>
      <div className="row wrap">
        {actions.map(({ key, label, run }) => (
          <Button key={key} letter={key.toUpperCase()} onPress={run}>
            {label}
          </Button>
        ))}
        <p className="s13 t2">{RUNBOOKS.drop}</p>
      </div>
      <ErrorMessage error={choose.error ?? copy.error ?? templates.error} />
      <Card title={TEMPLATES.title}>
        <Table columns={TEMPLATES.columns}>
          {templates.result?.templates.map(({ name, title }) => (
            <tr key={name}>
              <td className="mono">{name}</td>
              <td>{title}</td>
              <td className="num">
                <Button label={TEMPLATES.named(name)} onPress={() => copy.run(name)}>
                  {TEMPLATES.use}
                </Button>
              </td>
            </tr>
          ))}
        </Table>
      </Card>
    </>
  );
}

export function AddRunbooks({ paths }: { paths: readonly string[] }) {
  const list = useRunbookList();
  const files = useRunbookFiles(paths);
  const broken = list.result?.runbooks.filter(({ error }) => error !== null) ?? [];
  return (
    <Page className="systempage">
      <Breadcrumbs current={RUNBOOKS.add} />
      <PageHead title={RUNBOOKS.addOrFix(broken.length)} detail={RUNBOOKS.addDetail} />
      <ErrorMessage error={list.error} />
      {broken.length > 0 && <RunbookTable rows={broken} onEdit={files.edit} onUpdate={files.add} />}
      <Sources onAdd={files.add} />
      {files.dialog}
    </Page>
  );
}
