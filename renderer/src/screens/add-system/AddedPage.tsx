/** Shows a system that was just added: its verdict, its files for signing, and what to do next. */
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import {
  type AddedSystem,
  addSandboxArgs,
  type AddSettings,
  lacksSandbox,
  SHARE_SNAPSHOT_KEY,
  type SystemProposal,
} from '../../../../electron/contract/add-system.ts';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { Prerequisite, PREREQUISITE_LABELS } from '../../../../electron/contract/prerequisites.ts';
import { shellCommand } from '../../../../electron/contract/quoting.ts';
import { useNavigation } from '../../app/navigation.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Flag, Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useCall } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { PREREQUISITE_LOOKS } from '../home/texts.ts';
import { ADDED } from './texts.ts';
import { WorkLine } from './WorkLine.tsx';

export function AddedPage({ view, added, row }: { view: AddView; added: AddedSystem; row: SystemRow | undefined }) {
  const { go } = useNavigation();
  const { system, runbook, rehearsal, files } = added;
  const { work, proposal, settings, by } = view;
  const tab = row?.fix?.action === 'compare' ? 'comparison' : 'overview';
  const open = useCall('add.close', {}, () => go({ screen: 'system', runbook, tab }));
  const sign = useCall('add.sign', {}, () => {});
  const name = systemName(system);
  const steps = proposal === null || settings === null ? [] : listNextSteps(added, proposal, settings);
  const head =
    work !== null || row === undefined
      ? { title: ADDED.saved(name) }
      : { title: ADDED.headline(name, row.answer), detail: row.because };
  return (
    <>
      <PageHead {...head}>
        {rehearsal?.run != null && <Button to={{ screen: 'run', run: rehearsal.run }}>{ADDED.report}</Button>}
        {work === null && <PrimaryButton id={`open ${system}`} label={ADDED.open} onPress={open.run} />}
      </PageHead>
      {work !== null && (
        <div className="card">
          <div className="body">
            <WorkLine work={work} />
          </div>
        </div>
      )}
      <ErrorMessage error={sign.error ?? view.error} />
      {rehearsal?.problem != null && <Notice tone="amber">{rehearsal.problem}</Notice>}
      {row !== undefined && (
        <Card title={ADDED.prerequisites}>
          <Table columns={ADDED.columns}>
            {Prerequisite.options.map((one) => (
              <tr key={one}>
                <td className="med">{PREREQUISITE_LABELS[one]}</td>
                <td className="nw">
                  <StatusWord state={PREREQUISITE_LOOKS[row.prerequisites[one].state]} />
                </td>
                <td className="t2">{row.prerequisites[one].summary}</td>
              </tr>
            ))}
          </Table>
        </Card>
      )}
      <Card title={ADDED.files}>
        <div className="body stack s13">
          {files.map(({ path, text }) => (
            <details key={path} className="folded">
              <summary className="mono anywhere">{path}</summary>
              <div className="cmd" translate="no">
                {text}
              </div>
            </details>
          ))}
          {view.is_signed ? (
            <Flag tone="green">{ADDED.signed}</Flag>
          ) : (
            <div className="row">
              <p className="grow t2">{ADDED.whySign}</p>
              <Button disabled={work !== null || sign.busy} onPress={sign.run}>
                {ADDED.sign(by)}
              </Button>
            </div>
          )}
        </div>
      </Card>
      {steps.length > 0 && (
        <Card title={ADDED.next}>
          <div className="body stack s13">
            {steps.map(([text, args]) => (
              <p key={args.join(' ')} className="t2">
                {text} <code className="t1">{shellCommand(['blackstart', ...args])}</code>
              </p>
            ))}
          </div>
        </Card>
      )}
    </>
  );
}

function listNextSteps(added: AddedSystem, proposal: SystemProposal, settings: AddSettings) {
  const steps = added.unsaved_credentials.map((name): [text: string, args: string[]] => [
    ADDED.unsaved,
    ['credentials', 'set', name, '--in', 'vault'],
  ]);
  if (lacksSandbox(proposal, settings)) steps.push([ADDED.sandbox, addSandboxArgs(added.system)]);
  if (proposal.change === 'extend') return steps;
  if (proposal.host !== null) steps.push([ADDED.access(proposal), ['system', 'access', added.system]]);
  steps.push([ADDED.shares, SHARE_SNAPSHOT_KEY]);
  return steps;
}
