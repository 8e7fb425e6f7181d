/** Shows the systems that were just added: their verdicts, and their files for signing. */
import { useState } from 'react';
import type { AddedServer } from '../../../../electron/contract/add-server.ts';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { useNavigation } from '../../app/navigation.ts';
import { PageHead } from '../../app/Page.tsx';
import type { Route } from '../../app/route.ts';
import { Button, PrimaryButton, ScreenLink } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Flag, Notice } from '../../components/StatusLabels.tsx';
import { useCall, useQuery } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { Systems } from '../home/Systems.tsx';
import { AddCredentialDialog } from '../laptop/AddCredentialDialog.tsx';
import { NightlyNotice } from '../restore-test/NightlyNotice.tsx';
import { ADDED, ROWS } from './texts.ts';
import { SandboxButton } from '../system/settings/SandboxDialog.tsx';
import { isOpen, mergeFindings } from '../../../../electron/contract/findings.ts';
import { Card } from '../../components/Card.tsx';
import { FindingList } from '../../components/FindingList.tsx';
import { FINDINGS } from '../../components/texts.ts';

interface Props {
  view: AddView;
  added: AddedServer;
}

export function AddedPage({ view, added, systems }: Props & { systems: readonly SystemRow[] }) {
  const { go } = useNavigation();
  useQuery('task.dismiss', { kind: 'add' });
  const rows = added.systems.flatMap(({ system }) => systems.filter((row) => row.system === system));
  const total = added.systems.length + added.failed.length;
  const only = total === 1 ? added.systems[0] : undefined;
  const tab = rows[0]?.fix?.action === 'compare' ? 'comparison' : 'overview';
  const next: Route = only === undefined ? { screen: 'home' } : { screen: 'system', runbook: only.runbook, tab };
  const open = useCall('add.close', {}, () => go(next));
  const oversized = rows.flatMap(({ system, fix }) => (fix?.action === 'choose-sandbox' ? system : []));
  const findings = mergeFindings(rows.flatMap((row) => row.findings)).filter(isOpen);
  const isJudged = rows.length === added.systems.length;
  return (
    <>
      <PageHead {...(isJudged ? describeVerdicts(rows, total) : { title: ADDED.saved(added.systems.length) })}>
        {view.test !== null && <Button to={{ screen: 'proof', id: view.test }}>{ADDED.test}</Button>}
        {only?.rehearsal?.run != null && (
          <Button to={{ screen: 'run', run: only.rehearsal.run }}>{ADDED.report}</Button>
        )}
        {oversized.length > 0 && <SandboxButton systems={oversized} current={null} onSaved={() => void open.run()} />}
        <PrimaryButton id="open added" label={only === undefined ? ADDED.done : ADDED.open} onPress={open.run} />
      </PageHead>
      {added.systems.length > 0 && (
        <div className="card">
          <div className="body stack">
            <Files view={view} added={added} />
          </div>
        </div>
      )}
      <ErrorMessage error={view.error} />
      <Outcomes view={view} added={added} />
      {/* Installing a read-only key changes the files that are waiting to be signed. */}
      {view.is_signed && <NightlyNotice />}
      {isJudged && total > 1 && findings.length > 0 && (
        <Card title={FINDINGS.title}>
          <FindingList findings={findings} isOverview />
        </Card>
      )}
      {rows.length > 0 && <Systems label={ROWS.title} systems={rows} />}
    </>
  );
}

/** @param total includes the systems that could not be added */
function describeVerdicts(rows: readonly SystemRow[], total: number): { title: string; detail?: string } {
  if (total === 0) return { title: ADDED.onlyDecisions };
  const [first] = rows;
  if (total === 1 && first !== undefined)
    return { title: ADDED.headline(systemName(first.system), first.answer), detail: first.because };
  return { title: ADDED.ready(rows.filter(({ verdict }) => verdict === 'ready').length, total) };
}

function Files({ view: { by, is_signed }, added }: Props) {
  const sign = useCall('add.sign', {}, () => {});
  const files = new Map(added.systems.flatMap((one) => one.files).map(({ path, text }) => [path, text]));
  const folder = added.systems.flatMap((one) => one.sign_paths).find((path) => !files.has(path));
  return (
    <>
      {is_signed ? (
        <Flag tone="green">{ADDED.signed}</Flag>
      ) : (
        <div className="row">
          <p className="grow t2">
            {ADDED.whySign} {folder !== undefined && ADDED.alsoSigned(folder)}
          </p>
          <Button disabled={sign.busy} onPress={sign.run}>
            {ADDED.sign(by)}
          </Button>
        </div>
      )}
      <ErrorMessage error={sign.error} />
      <details className="folded s13">
        <summary>{ADDED.files(files.size)}</summary>
        {[...files].map(([path, text]) => (
          <details key={path} className="folded">
            <summary className="mono anywhere">{path}</summary>
            <div className="cmd" translate="no">
              {text}
            </div>
          </details>
        ))}
      </details>
    </>
  );
}

function Outcomes({ view: { request }, added: { systems, failed, linked, next_servers, nightly } }: Props) {
  const { via = '', identity = '', sudo = false } = request ?? {};
  const unsaved = new Set(systems.flatMap(({ unsaved_credentials }) => unsaved_credentials));
  const notes = systems.flatMap((one) => one.notes ?? []);
  return (
    <>
      {failed.map(({ name, problem }) => (
        <Notice key={name} tone="red">
          {ADDED.failed(name)} {problem}
        </Notice>
      ))}
      {systems.map(
        ({ system, rehearsal }) =>
          rehearsal?.problem != null && (
            <Notice key={system} tone="amber">
              <b className="med">{systemName(system)}:</b> {rehearsal.problem}{' '}
              {rehearsal.run !== null && systems.length > 1 && (
                <ScreenLink className="link" to={{ screen: 'run', run: rehearsal.run }}>
                  {ADDED.report}
                </ScreenLink>
              )}
            </Notice>
          ),
      )}
      {nightly?.is_scheduled === false && <Notice tone="amber">{nightly.problems.join(' ')}</Notice>}
      {[...unsaved].map((name) => (
        <UnsavedCredential key={name} name={name} />
      ))}
      {notes.map(({ tone, text }) => (
        <Notice key={text} tone={tone}>
          {text}
        </Notice>
      ))}
      {next_servers.map(({ host, from, needed_by }) => (
        <Notice key={host} tone="amber">
          {ADDED.nextServer(host, needed_by)}{' '}
          <ScreenLink
            className="link"
            to={{ screen: 'add-system', source: 'ssh', login: { from, via, identity, sudo } }}
          >
            {ADDED.addServer(host)}
          </ScreenLink>
        </Notice>
      ))}
      {linked.map(({ system, depends_on }) => (
        <Notice key={system} tone="green">
          {ADDED.linked(systemName(system), depends_on.map(systemName))}
        </Notice>
      ))}
    </>
  );
}

function UnsavedCredential({ name }: { name: string }) {
  const [step, setStep] = useState<'missing' | 'entering' | 'saved'>('missing');
  if (step === 'saved') return null;
  return (
    <Notice tone="amber">
      {ADDED.unsaved}{' '}
      <button type="button" className="plain link" onClick={() => setStep('entering')}>
        {ADDED.store(name)}
      </button>
      {step === 'entering' && (
        <AddCredentialDialog wanted={name} onClose={(isSaved) => setStep(isSaved ? 'saved' : 'missing')} />
      )}
    </Notice>
  );
}
