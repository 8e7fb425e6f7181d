/** Shows what the scan found and proposes, and adds the selected systems once the user confirms. */
import { useState } from 'react';
import {
  describeServer,
  selectedDetails,
  type ServerProposal,
  viewProposal,
} from '../../../../electron/contract/add-server.ts';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import { describeSavedCredentials } from '../../../../electron/contract/add-system.ts';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { firstMissing, FormDialog, type Submission } from '../../components/FormDialog.tsx';
import { useCredentialFile } from '../../components/use-credential-file.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { BackupsCard, type BackupSearchState, useBackupSearch } from './BackupsCard.tsx';
import { DataDialog } from './DataDialogs.tsx';
import { DecisionsCard } from './DecisionsCard.tsx';
import type { DataQuestion } from './form-props.ts';
import { NightlyCard, SharedSettings } from './NightlyCard.tsx';
import { RowDetails } from './RowDetails.tsx';
import { RowsCard } from './RowsCard.tsx';
import { ADD_SYSTEM, DATA, DECISIONS, SETTINGS } from './texts.ts';
import { useRowForms } from './use-row-forms.ts';
import { Confirmation } from './Confirmation.tsx';
import { RequirementsCard } from '../system/RequirementsCard.tsx';

interface Props {
  view: AddView;
  proposal: ServerProposal;
  onStarted(): void;
}

export function ProposalForm({ view, proposal, onStarted }: Props) {
  const { client } = useEngine();
  const { is_working: isBusy, request, by } = view;
  const forms = useRowForms(proposal, onStarted);
  const { shown } = forms;
  const [question, setQuestion] = useState<DataQuestion | null>(null);
  const [isDoubtDismissed, setDoubtDismissed] = useState(false);
  const started = (): void => {
    onStarted();
    forms.dropDraft();
  };
  const change = useAction(async (call: () => Promise<unknown>) => {
    await call();
    started();
  });
  const select = (row: string, is_selected = true) => change.run(() => client.call('add.select', { row, is_selected }));
  const ignore = async (item: string, reason: string | null): Promise<void> => {
    await client.call('add.ignore', { item, reason });
    onStarted();
  };
  const search = useBackupSearch(view, proposal, started);

  const selected = selectedDetails(proposal);
  const isUpdate = selected.some((one) => one.proposal.change !== 'new');
  const [wantsNightly, setWantsNightly] = useState(view.wants_nightly ?? !isUpdate);
  const wantNightly = (is_wanted: boolean): void => {
    setWantsNightly(is_wanted);
    void change.run(() => client.call('add.nightly', { is_wanted }));
  };
  const store = useCredentialFile(by);
  const confirm = useAction(async (acceptedRow: string | null) => {
    if (!(await store.open())) return;
    await forms.flush();
    const accepted = forms.formOf(acceptedRow);
    accepted?.edit({ ...accepted.settings, accepts_unverified_text: true });
    await client.call('add.confirm', {
      nightly: wantsNightly && selected.length > 0 && !proposal.nightly.is_scheduled,
    });
    setDoubtDismissed(false);
    started();
  });
  const reviewDoubt = (): void => {
    setDoubtDismissed(true);
    void forms.show.run(view.doubted_row);
  };

  const { headline, detail } = describeServer(proposal);
  const { decisions, others } = viewProposal(proposal);
  const deciding = { proposal, ignore, onData: setQuestion, onSelect: select, onShow: forms.show.run };
  const doubt = view.error?.reason === 'unverified-text' && !isDoubtDismissed ? view.error : null;
  const shownForm = forms.formOf(shown);
  const askedForm = question && forms.formOf(question.row);
  const error = confirm.error ?? search.find.error ?? change.error ?? forms.show.error;
  return (
    <>
      <PageHead title={headline} detail={detail}>
        <Button disabled={isBusy} onPress={() => request && change.run(() => client.call('add.scan', { request, by }))}>
          {ADD_SYSTEM.rescan}
        </Button>
      </PageHead>
      <fieldset className="stack" disabled={isBusy}>
        <BackupsCard proposal={proposal} search={search} onStarted={started} />
        <DecisionsCard title={DECISIONS.title} findings={decisions} {...deciding} />
      </fieldset>
      <RowsCard proposal={proposal} shown={shown} isBusy={isBusy} onSelect={select} onShow={forms.show.run} />
      <fieldset className="stack" disabled={isBusy}>
        {selected.length > 0 && (
          <NightlyCard nightly={proposal.nightly} value={wantsNightly} onChange={wantNightly}>
            <SharedSettings proposal={proposal} kubeconfig={request?.kubeconfig ?? ''} onChanged={started} />
          </NightlyCard>
        )}
        <DecisionsCard title={DECISIONS.others} findings={others} {...deciding} />
        {shownForm === null && <p className="s12 t3">{SETTINGS.objectives}</p>}
        <RequirementsCard site="cluster" rows={proposal.requirements} />
        {shown !== null && shownForm !== null && (
          <RowDetails
            key={shown}
            {...shownForm}
            kubeconfig={request?.kubeconfig ?? ''}
            token={forms.token}
            heading={forms.heading}
            onData={(action, item) => setQuestion({ action, row: shown, item })}
          />
        )}
      </fieldset>
      <Confirmation
        isBusy={isBusy}
        error={error ?? (doubt === null ? view.error : null)}
        summary={selected.length > 0 && <CopySummary proposal={proposal} />}
      >
        {search.isNext ? (
          <FindButton {...search} />
        ) : (
          <PrimaryButton
            id="add systems"
            label={selected.length === 0 ? ADD_SYSTEM.save : isUpdate ? ADD_SYSTEM.update : ADD_SYSTEM.add}
            missing={forms.problem}
            busy={confirm.busy}
            onPress={() => confirm.run(null)}
          />
        )}
      </Confirmation>
      {store.dialog}
      {question !== null && askedForm !== null && (
        <DataDialog {...askedForm} question={question} onStarted={started} onClose={() => setQuestion(null)} />
      )}
      {doubt !== null && (
        <DoubtDialog
          doubt={doubt}
          accept={{ ...confirm, run: () => confirm.run(view.doubted_row) }}
          onClose={reviewDoubt}
        />
      )}
    </>
  );
}

function DoubtDialog({ doubt, accept, onClose }: { doubt: ErrorEnvelope; accept: Submission; onClose(): void }) {
  return (
    <FormDialog
      id={`accept ${doubt.message}`}
      role="alertdialog"
      title={SETTINGS.unverified}
      label={SETTINGS.useAnyway}
      escape={SETTINGS.changeCheck}
      submit={accept}
      onClose={onClose}
    >
      <p>{doubt.message}</p>
      <p className="t2">{doubt.hint}</p>
    </FormDialog>
  );
}

function FindButton({ location: { source }, find }: BackupSearchState) {
  const missing = firstMissing([source.at, DATA.needsPath]);
  const search = () => find.run(source);
  return <PrimaryButton id="find backups" label={DATA.find} missing={missing} busy={find.busy} onPress={search} />;
}

function CopySummary({ proposal }: Pick<Props, 'proposal'>) {
  const saved = new Set(
    selectedDetails(proposal).flatMap((one) => describeSavedCredentials(one.proposal, one.settings) ?? []),
  );
  return (
    <>
      <p>
        {ADD_SYSTEM.copied(proposal.copy_bytes)}{' '}
        <span className="t3">{ADD_SYSTEM.free(proposal.free_bytes, proposal.copy_bytes)}</span>
      </p>
      <p className="s13 t3">{[ADD_SYSTEM.kept, ...saved].join(' ')}</p>
    </>
  );
}
