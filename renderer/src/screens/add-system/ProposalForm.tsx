/** Shows what the scan found and proposes, and adds the selected systems once the user confirms. */
import { useState, useRef } from 'react';
import {
  describeServer,
  selectedDetails,
  type ServerProposal,
  viewProposal,
} from '../../../../electron/contract/add-server.ts';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import {
  describeSavedCredentials,
  type AddSettings,
  settingsProblem,
} from '../../../../electron/contract/add-system.ts';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { firstMissing, FormDialog, type Submission } from '../../components/FormDialog.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { BackupsCard, type BackupSearchState, useBackupSearch } from './BackupsCard.tsx';
import { DataDialog } from './DataDialogs.tsx';
import { DecisionsCard } from './DecisionsCard.tsx';
import type { DataQuestion, FormProps } from './form-props.ts';
import { NightlyCard, SharedSettings } from './NightlyCard.tsx';
import { RowDetails } from './RowDetails.tsx';
import { RowsCard } from './RowsCard.tsx';
import { ADD_SYSTEM, DATA, DECISIONS, SETTINGS, ROWS, TEMPLATE } from './texts.ts';
import { Confirmation } from './Confirmation.tsx';
import { RequirementsCard } from '../system/RequirementsCard.tsx';
import { usePassphrase } from '../../components/Fields.tsx';
import { listUnanswered } from '../../../../electron/contract/adopted-example.ts';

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
  const confirm = useAction(async (acceptedRow: string | null) => {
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

function templateProblem({ proposal: { template }, settings }: FormProps): string | null {
  const [open] = listUnanswered(template?.values ?? [], settings.template_values);
  return template?.problem ?? (open === undefined ? null : TEMPLATE.missing(open));
}

/** The settings of the selected rows while they are edited, and the row whose details are shown. */
function useRowForms({ rows }: ServerProposal, onChanged: () => void) {
  const { client } = useEngine();
  const selected = rows.filter(({ details }) => details !== null);
  const [shown, setShown] = useState(selected.length === 1 ? (selected[0]?.id ?? null) : null);
  // The engine's copy is trimmed and arrives later, so a field that is being typed in cannot show it.
  const [draft, setDraft] = useState<{ row: string; settings: AddSettings } | null>(null);
  const token = usePassphrase();
  const heading = useRef<HTMLHeadingElement>(null);

  const formOf = (row: string | null): FormProps | null => {
    const details = selected.find(({ id }) => id === row)?.details;
    if (row === null || details == null) return null;
    const edit = (settings: AddSettings): void => {
      setDraft({ row, settings });
      // `flush` sends the settings again, and reports any error.
      client.call('add.edit', { row, settings }).then(onChanged, () => {});
    };
    return { proposal: details.proposal, settings: draft?.row === row ? draft.settings : details.settings, edit };
  };
  const flush = async (): Promise<void> => {
    if (draft !== null) await client.call('add.edit', draft);
    const typed = new TextEncoder().encode(token.take());
    if (shown !== null && typed.length > 0) await client.call('add.token', { row: shown, token: typed });
  };
  const show = useAction(async (row: string | null) => {
    await flush();
    setShown(row);
    requestAnimationFrame(() => {
      heading.current?.focus();
      heading.current?.scrollIntoView();
    });
  });
  const problems = selected.flatMap(({ id, name }) => {
    const form = formOf(id);
    const problem = form && (settingsProblem(form.proposal, form.settings) ?? templateProblem(form));
    return problem === null ? [] : selected.length === 1 ? problem : `${name}: ${problem}`;
  });
  // For a server that was added earlier, saving only records the scan and what is ignored.
  const hasWork = selected.length > 0 || rows.some(({ state }) => state === 'added');
  return {
    shown,
    show,
    formOf,
    flush,
    heading,
    token: token.field,
    problem: hasWork ? problems[0] : ROWS.needsRow,
    /** Call this when the engine may have changed the settings. */
    dropDraft: () => setDraft(null),
  };
}
