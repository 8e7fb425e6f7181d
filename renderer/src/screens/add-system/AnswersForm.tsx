/** The proposal for a restore test: one row, with the user's answers in place of a scan. */
import type { ProposedRow } from '../../../../electron/contract/add-server.ts';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import { NOT_ISOLATED } from '../../../../electron/contract/isolation.ts';
import type { RestoreTestView } from '../../../../electron/contract/restore-test-methods.ts';
import {
  mayNeedSudo,
  proposeAnswers,
  proposeTarget,
  withDatabaseLogin,
} from '../../../../electron/contract/system-answers.ts';
import { PageHead } from '../../app/Page.tsx';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { DependsOnField } from '../../components/DependsOnField.tsx';
import { CheckField, PassphraseField, SelectField, TextField, usePassphrase } from '../../components/Fields.tsx';
import { firstMissing, emptyToNull, useForm } from '../../components/FormDialog.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { PathField } from '../../components/PathField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { type Answers, hasProblem, HostFields, type PartDraft, PartFields, ServiceFields } from './AnswerFields.tsx';
import { ADD_SYSTEM, ANSWERS, DATA, SETTINGS, SOURCE } from './texts.ts';
import { useReopening } from '../restore-test/use-reopening.tsx';
import { useChecks } from '../restore-test/ProposedChecks.tsx';
import { Confirmation } from './Confirmation.tsx';
import { NightlyCard } from './NightlyCard.tsx';
import { RowsCard } from './RowsCard.tsx';

interface KeepForm {
  /** The system to add the backup to, or empty for a new system. */
  system: string;
  name: string;
  into: string;
  answers: Answers;
  depends_on: string[];
  /** User edits by part. An unedited target is derived from the system name and host. */
  changes: Record<string, Partial<PartDraft>>;
  rehearse: boolean;
  nightly: boolean;
  hasSecret: boolean;
  place: string;
  keyFile: string;
}

/** Submitted forms by restore test ID, so that a retry starts with the previous answers. */
const submitted = new Map<string, KeepForm>();

function firstForm({ proof, folder, is_unisolated }: RestoreTestView): KeepForm {
  const secret = { hasSecret: false, place: '', keyFile: '' };
  const answers = { ...proposeAnswers([proof]), sudo: true };
  return {
    system: '',
    name: proof.backup.name,
    into: folder,
    answers,
    depends_on: [],
    changes: {},
    rehearse: !is_unisolated,
    nightly: true,
    ...secret,
  };
}

function partsOf({ parts }: RestoreTestView, { system, name, into, answers, changes }: KeepForm): PartDraft[] {
  const folder = (system || name).trim().toLowerCase().replace(/\W+/gu, '-');
  return parts.map((part) => ({
    ...part,
    to: proposeTarget(part, folder, answers.host, into),
    owner: '',
    port: '',
    user: '',
    ...changes[part.id],
  }));
}

function withSystem({ systems }: RestoreTestView, { answers }: KeepForm, system: string): Partial<KeepForm> {
  const own = systems.find(({ name }) => name === system);
  const { host, via, sudo } = own ?? answers;
  return { system, answers: { ...answers, extends: own !== undefined, host, via, sudo } };
}

function answersToSend({ answers }: KeepForm, chosen: readonly PartDraft[]) {
  const { host, via, sudo } = answers;
  const parts = chosen.map(({ id, to, owner, port, user }) => ({
    id,
    to: port + user === '' ? to : withDatabaseLogin(to, { port, user }),
    owner,
  }));
  return { ...answers, via: host.trim() === '' ? '' : via, sudo: sudo && mayNeedSudo(host), parts };
}

interface Props {
  view: AddView;
  onStarted(): void;
}

export function AnswersForm({ test, ...props }: Props & { test: string }) {
  const { result, error } = useQuery('prove.get', { id: test });
  return result === null ? <ErrorMessage error={error} /> : <LoadedForm tested={result} {...props} />;
}

function LoadedForm({ tested, view, onStarted }: Props & { tested: RestoreTestView }) {
  const { id, backup } = tested.proof;
  const { client } = useEngine();
  const [checks] = useChecks(tested);
  const [by, setBy] = useYourName(view.by);
  const { form, field, put } = useForm<KeepForm>(() => submitted.get(id) ?? firstForm(tested));
  const { system, into, answers, depends_on, changes, rehearse, hasSecret, place } = form;
  const isNew = system === '';
  const name = system || form.name;
  const parts = partsOf(tested, form);
  const chosen = parts.filter(({ ticked }) => ticked);
  const keyFile = emptyToNull(form.keyFile) ?? undefined;
  const value = usePassphrase();
  const others = useQuery('home.view', {}).result?.systems.map((one) => one.system) ?? [];
  const reopening = useReopening(tested);
  const confirm = useAction(async () => {
    submitted.set(id, form);
    await reopening.open();
    const secret = hasSecret ? { place: place.trim(), key_file: keyFile, value: value.take() || undefined } : undefined;
    const nightly = form.nightly && !tested.nightly.is_scheduled;
    const settings = { name, into, depends_on, answers: answersToSend(form, chosen) };
    await client.call('add.without-source', { test: id, checks, secret, by, rehearse, nightly, ...settings });
    onStarted();
  });
  const missing = firstMissing(
    [name, ANSWERS.needName],
    [into, ANSWERS.needFolder],
    [by, SOURCE.missing.by],
    [chosen.length > 0, ANSWERS.needPart],
    [!hasProblem(answers, chosen), ANSWERS.needAnswers],
    [!hasSecret || place, ANSWERS.needPlace],
    [!hasSecret || keyFile !== undefined || value.isTyped, ANSWERS.needValue],
  );
  const asking = { answers, onChange: field('answers').onChange };
  const options = [
    { value: '', label: ANSWERS.newSystem },
    ...tested.systems.map((one) => ({ value: one.name, label: one.name })),
  ];
  const row: ProposedRow = {
    id,
    name,
    state: 'selected',
    runs_as: ANSWERS.runsAs,
    address: answers.host,
    depends_on: isNew ? depends_on : [],
    data: { state: 'ok', text: DATA.existing(backup.name) },
    details: null,
  };
  const isBusy = view.is_working;
  const label = !rehearse ? ADD_SYSTEM.save : isNew ? ADD_SYSTEM.add : ADD_SYSTEM.update;
  return (
    <>
      <PageHead title={ANSWERS.title} detail={ANSWERS.detail} />
      <RowsCard proposal={{ rows: [row], needs_backups: false }} isBusy={isBusy} />
      <fieldset className="stack" disabled={isBusy}>
        <NightlyCard nightly={tested.nightly} {...field('nightly')} />
        {tested.is_unisolated && <Notice tone="amber">{NOT_ISOLATED.beforeRehearsal}</Notice>}
        {reopening.field}
        <div className="proposal">
          <Card title={ANSWERS.targets}>
            <div className="body stack loose">
              <HostFields {...asking} />
              {parts.map((part) => (
                <PartFields
                  host={form.answers.host}
                  key={part.id}
                  part={part}
                  onChange={(change) => put({ changes: { ...changes, [part.id]: { ...changes[part.id], ...change } } })}
                />
              ))}
              {isNew && <ServiceFields {...asking} />}
            </div>
          </Card>
          <Card title={SETTINGS.title}>
            <div className="body stack loose">
              {options.length > 1 && (
                <SelectField
                  label={ANSWERS.system}
                  value={system}
                  options={options}
                  onChange={(one) => put(withSystem(tested, form, one))}
                />
              )}
              {isNew && <TextField required label={SETTINGS.name} {...field('name')} />}
              {isNew && <PathField folder required label={SETTINGS.into} {...field('into')} />}
              {isNew && <DependsOnField options={others} {...field('depends_on')} />}
              <NameField value={by} onChange={setBy} />
              <CheckField label={ANSWERS.rehearse(tested.is_unisolated)} {...field('rehearse')} />
              <CheckField label={ANSWERS.secret} {...field('hasSecret')} />
              {hasSecret && (
                <>
                  <TextField mono {...ANSWERS.place} {...field('place')} />
                  <PathField label={ANSWERS.keyFile} {...field('keyFile')} />
                  <PassphraseField {...ANSWERS.value(keyFile !== undefined)} {...value.field} />
                </>
              )}
            </div>
          </Card>
        </div>
      </fieldset>
      <Confirmation
        isBusy={isBusy}
        error={confirm.error ?? view.error}
        summary={isNew ? ANSWERS.what : ANSWERS.whatIsAdded}
        cancelTo={{ screen: 'proof', id }}
      >
        <PrimaryButton id={`add ${id}`} label={label} missing={missing} busy={confirm.busy} onPress={confirm.run} />
      </Confirmation>
    </>
  );
}
