/** Saves a restore test as a new system, or adds it to an existing one. */
import type { ProposedCheck } from '../../../../electron/contract/proposed-check.ts';
import { NOT_ISOLATED } from '../../../../electron/contract/isolation.ts';
import type { RestoreTestView } from '../../../../electron/contract/prove-methods.ts';
import {
  mayNeedSudo,
  proposeAnswers,
  proposeTarget,
  withDatabaseLogin,
} from '../../../../electron/contract/system-answers.ts';
import { useNavigation } from '../../app/navigation.ts';
import { DependsOnField } from '../../components/DependsOnField.tsx';
import { CheckField, PassphraseField, SelectField, TextField, usePassphrase } from '../../components/Fields.tsx';
import { firstMissing, FormDialog, emptyToNull, useForm } from '../../components/FormDialog.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { PathField } from '../../components/PathField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { type Answers, hasProblem, HostFields, type PartDraft, PartFields, ServiceFields } from './SystemFields.tsx';
import { KEEP } from './texts.ts';
import { useReopening } from './use-reopening.tsx';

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

export function KeepDialog({
  view,
  checks,
  onClose,
}: {
  view: RestoreTestView;
  checks: ProposedCheck[];
  onClose(): void;
}) {
  const { id } = view.proof;
  const { client } = useEngine();
  const { go } = useNavigation();
  const { form, field, put } = useForm<KeepForm>(() => submitted.get(id) ?? firstForm(view));
  const { system, into, answers, depends_on, changes, rehearse, hasSecret, place } = form;
  const name = system || form.name;
  const parts = partsOf(view, form);
  const chosen = parts.filter(({ ticked }) => ticked);
  const keyFile = emptyToNull(form.keyFile) ?? undefined;
  const value = usePassphrase();
  const others = useQuery('home.view', {}).result?.systems.map((one) => one.system) ?? [];
  const reopening = useReopening(view);
  const keep = useAction(async () => {
    submitted.set(id, form);
    await reopening.open();
    const secret = hasSecret ? { place: place.trim(), key_file: keyFile, value: value.take() || undefined } : undefined;
    await client.call('prove.keep', {
      id,
      checks,
      name,
      into,
      secret,
      rehearse,
      depends_on,
      answers: answersToSend(form, chosen),
    });
    go({ screen: 'proving' });
  });
  const missing = firstMissing(
    [name, KEEP.needName],
    [into, KEEP.needFolder],
    [chosen.length > 0, KEEP.needPart],
    [!hasProblem(answers, chosen), KEEP.needAnswers],
    [!hasSecret || place, KEEP.needPlace],
    [!hasSecret || keyFile !== undefined || value.isTyped, KEEP.needValue],
  );
  const asking = { answers, onChange: field('answers').onChange };
  const options = [
    { value: '', label: KEEP.newSystem },
    ...view.systems.map((one) => ({ value: one.name, label: one.name })),
  ];
  return (
    <FormDialog
      wide
      id={`keep ${id}`}
      title={KEEP.title}
      label={KEEP.submit}
      missing={missing}
      submit={keep}
      onClose={onClose}
    >
      <p className="t2">{system === '' ? KEEP.what : KEEP.whatIsAdded}</p>
      {view.is_unisolated && (
        <>
          <Notice tone="amber">{NOT_ISOLATED.beforeRehearsal}</Notice>
          <CheckField label={KEEP.rehearseWithoutIsolation} {...field('rehearse')} />
        </>
      )}
      {options.length > 1 && (
        <SelectField
          label={KEEP.system}
          value={system}
          options={options}
          onChange={(one) => put(withSystem(view, form, one))}
        />
      )}
      {system === '' && (
        <div className="keep-pair">
          <TextField autoFocus required label={KEEP.name} {...field('name')} />
          <PathField folder required label={KEEP.folder} {...field('into')} />
        </div>
      )}
      {reopening.field}
      <HostFields {...asking} />
      {parts.map((part) => (
        <PartFields
          host={form.answers.host}
          key={part.id}
          part={part}
          onChange={(change) => put({ changes: { ...changes, [part.id]: { ...changes[part.id], ...change } } })}
        />
      ))}
      {system === '' && <ServiceFields {...asking} />}
      {system === '' && <DependsOnField options={others} {...field('depends_on')} />}
      {!view.is_unisolated && <CheckField label={KEEP.rehearse} {...field('rehearse')} />}
      <CheckField label={KEEP.secret} {...field('hasSecret')} />
      {hasSecret && (
        <>
          <TextField mono {...KEEP.place} {...field('place')} />
          <PathField label={KEEP.keyFile} {...field('keyFile')} />
          <PassphraseField {...KEEP.value(keyFile !== undefined)} {...value.field} />
        </>
      )}
    </FormDialog>
  );
}
