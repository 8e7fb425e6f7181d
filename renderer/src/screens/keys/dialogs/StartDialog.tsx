/** Says what a ceremony will test, collects its participants, and checks that the laptop is offline. */
import { useState } from 'react';
import {
  type CeremonyGoal,
  type CeremonyView,
  type RecoveryKeyView,
  type NetworkStatus,
  PURPOSE_LABELS,
  VerificationPurpose,
} from '../../../../../electron/contract/key-register.ts';
import type { Person } from '../../../../../electron/contract/audit-log.ts';
import { Button } from '../../../components/Buttons.tsx';
import { CheckField, RadioField, SelectField, TextField, memberOf } from '../../../components/Fields.tsx';
import { emptyToNull, FormDialog, useForm } from '../../../components/FormDialog.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { EnrolDialog } from '../../people/EnrolDialog.tsx';
import { OPERATOR } from '../../start/texts.ts';
import { GOAL_LABELS, START_CEREMONY } from './texts.ts';

interface Form {
  purpose: VerificationPurpose;
  /** Null selects the strongest test. */
  goal: CeremonyGoal | null;
  operator: string;
  witnesses: readonly string[];
  why: string;
}

/** Dual control excludes the operator and anyone who holds a share. */
export function eligibleWitnesses(
  people: readonly Person[],
  { versions }: Pick<RecoveryKeyView, 'versions'>,
  version: number,
  operator: string,
): Person[] {
  const custodians =
    versions.find((one) => one.version === version)?.shares.flatMap(({ custody }) => custody?.custodian ?? []) ?? [];
  return people.filter(
    ({ id, name, revoked_at }) => revoked_at === null && id !== operator && !custodians.includes(name),
  );
}

export function missingToStartCeremony(
  form: Form,
  { witnesses }: Pick<RecoveryKeyView, 'witnesses'>,
  network: NetworkStatus | null,
): string | undefined {
  if (network === null) return START_CEREMONY.needNetwork;
  if (witnesses > 0 && form.operator === '') return START_CEREMONY.needOperator;
  if (form.witnesses.length < witnesses) return START_CEREMONY.needWitnesses(witnesses - form.witnesses.length);
  return !network.off && form.why.trim() === '' ? START_CEREMONY.needReason : undefined;
}

function Network({ look, onAgain }: { look: NetworkStatus | null; onAgain(): void }) {
  if (look === null) return <p className="t2">{START_CEREMONY.checkingNetwork}</p>;
  return (
    <Notice tone={look.off ? 'green' : 'amber'}>
      <b className="med">{START_CEREMONY.network(look.off)}</b> {!look.off && START_CEREMONY.unplug}
      <details className="s12 t2">
        <summary>{START_CEREMONY.howChecked}</summary>
        {START_CEREMONY.networkDetails(look.words, look.how)}
      </details>
      {!look.off && (
        <div className="gap-top">
          <Button onPress={onAgain}>{START_CEREMONY.checkAgain}</Button>
        </div>
      )}
    </Notice>
  );
}

function WitnessFields({
  needed,
  eligible,
  chosen,
  what,
  onChange,
}: {
  needed: number;
  eligible: readonly Person[];
  chosen: readonly string[];
  what: string;
  onChange(chosen: string[]): void;
}) {
  return (
    <div className="field">
      <span className="label">{START_CEREMONY.witnesses(needed)}</span>
      <div className="ticks inline">
        {eligible.map(({ id, name, roles }) => (
          <CheckField
            key={id}
            label={
              <>
                {name} <span className="t3">{roles.join(', ')}</span>
              </>
            }
            {...memberOf(chosen, id, onChange)}
          />
        ))}
      </div>
      {needed > eligible.length && <span className="s12 tx c-amber">{START_CEREMONY.tooFewWitnesses(what)}</span>}
    </div>
  );
}

interface StartProps {
  view: RecoveryKeyView;
  version: number;
  purpose?: VerificationPurpose;
  /** True if a run needs the key itself, which requires a quorum but no test of the backups. */
  quorum?: boolean;
  onStarted(ceremony: CeremonyView): void;
  onClose(): void;
}

export function StartCeremonyDialog({
  view,
  version,
  purpose = 'routine',
  quorum = false,
  onStarted,
  onClose,
}: StartProps) {
  const { client } = useEngine();
  const network = useQuery('escrow.network', {});
  const people = useQuery('people.list', {});
  const whole = view.versions.some((one) => one.version === version && isWholeKeyFormat(one.scheme));
  const plan = useQuery('escrow.ceremony.plan', { key: view.key, version });
  const tests = (plan.result?.tests ?? []).filter(({ goal }) => !quorum || goal !== 'L1');
  const [selected, select] = useState<string | null>(null);
  const [isEnrolling, setEnrolling] = useState(false);
  const { form, put, field } = useForm<Omit<Form, 'operator'>>({
    purpose,
    goal: quorum ? 'L3' : null,
    witnesses: [],
    why: '',
  });
  const test = tests.find(({ goal }) => goal === (form.goal ?? plan.result?.goal));
  const active = (people.result?.people ?? []).filter(({ revoked_at }) => revoked_at === null);
  const operator = selected ?? (active.length === 1 ? active[0]?.id : undefined) ?? '';
  const eligible = eligibleWitnesses(active, view, version, operator);
  const chosen = form.witnesses.filter((id) => eligible.some((person) => person.id === id));
  const start = useAction(async () => {
    if (test === undefined) return;
    const begun = await client.call('escrow.ceremony.start', {
      key: view.key,
      version,
      purpose: form.purpose,
      goal: test.goal,
      operator: emptyToNull(operator),
      witnesses: chosen,
    });
    onStarted(
      form.why.trim() === '' || network.result?.off !== false
        ? begun
        : await client.call('escrow.ceremony.deviation', {
            ceremony: begun.id,
            text: START_CEREMONY.onlineDeviation(form.why.trim()).slice(0, 400),
          }),
    );
  });
  return (
    <FormDialog
      wide
      title={START_CEREMONY.title(view.title, version)}
      onClose={onClose}
      id={`ceremony ${view.key} ${version}`}
      label={START_CEREMONY.submit}
      missing={
        test === undefined
          ? START_CEREMONY.needPlan
          : missingToStartCeremony({ ...form, operator, witnesses: chosen }, view, network.result)
      }
      submit={start}
      error={plan.error ?? network.error ?? people.error}
    >
      <p className="med">{test?.description ?? START_CEREMONY.needPlan}</p>
      {people.result !== null && active.length === 0 ? (
        <Notice tone="amber" action={<Button onPress={() => setEnrolling(true)}>{OPERATOR.enrolYourself}</Button>}>
          {START_CEREMONY.noPeople}
        </Notice>
      ) : (
        <SelectField
          label={START_CEREMONY.whoRunsIt}
          value={operator}
          onChange={select}
          options={[
            { value: '', label: START_CEREMONY.nobody(view.witnesses > 0) },
            ...active.map(({ id, name }) => ({ value: id, label: name })),
          ]}
        />
      )}
      {isEnrolling && <EnrolDialog people={people} onClose={() => setEnrolling(false)} />}
      {view.witnesses > 0 && (
        <WitnessFields
          needed={view.witnesses}
          eligible={eligible}
          chosen={chosen}
          what={START_CEREMONY.held(whole)}
          onChange={(witnesses) => put({ witnesses })}
        />
      )}
      <Network look={network.result} onAgain={network.reload} />
      {network.result?.off === false && <TextField label={START_CEREMONY.whyOnline} {...field('why')} />}
      {test !== undefined && (
        <details className="folded">
          <summary>{START_CEREMONY.details}</summary>
          <div className="stack">
            <RadioField
              legend={START_CEREMONY.test}
              value={test.goal}
              options={tests.map(({ goal, description }) => ({
                value: goal,
                label: GOAL_LABELS[goal],
                detail: description,
              }))}
              onChange={(goal) => put({ goal })}
            />
            <RadioField
              inline
              legend={START_CEREMONY.purpose}
              {...field('purpose')}
              options={VerificationPurpose.options.map((value) => ({ value, label: PURPOSE_LABELS[value] }))}
            />
          </div>
        </details>
      )}
    </FormDialog>
  );
}
