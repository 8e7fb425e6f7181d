/** Starts the live recovery or the rehearsal of one or more systems, to one restore point. */
import { type ReactNode, useState } from 'react';
import type { HomeView } from '../../../../electron/contract/home.ts';
import { blocksStart, judgePreflight } from '../../../../electron/contract/incident-check.ts';
import type { IncidentOutlook, SystemOutlook } from '../../../../electron/contract/incident-start.ts';
import { useNavigation } from '../../app/navigation.ts';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { PageHead } from '../../app/Page.tsx';
import { PrimaryButton, Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextField, CheckField, SelectField } from '../../components/Fields.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { SYSTEMS } from '../home/texts.ts';
import { WrongClock } from '../../components/WrongClock.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { systemName } from '../../wording.ts';
import { StepArticle } from '../runbooks/StepArticle.tsx';
import { useAnswerFocus } from './answer-focus.ts';
import { Confirmations } from './Confirmations.tsx';
import { judgePoint, measureLoss, overridesPoint } from './headline.ts';
import { IncidentFields } from './IncidentFields.tsx';
import { LockedCredentials } from './LockedCredentials.tsx';
import { type OperatorChoice, takeOperator, useOperatorChoice } from './OperatorFields.tsx';
import { OperatorPicker } from './OperatorPicker.tsx';
import { Parameters } from './parameters/Parameters.tsx';
import type { Selection } from './plan-systems.ts';
import { asksWhyNotReady, type DraftProps, filled, missingToStart, reasonsOf, type StartDraft } from './start-draft.ts';
import { Provisioning } from './Provisioning.tsx';
import { Standbys } from './Standbys.tsx';
import { StartWarnings } from './StartWarnings.tsx';
import { TargetCard } from './target/TargetCard.tsx';
import { SERVER } from './target/texts.ts';
import { HEADLINE, JOIN, MISSING, MODES, START, FETCH, ESTIMATE, REVIEW } from './texts.ts';
import { RestorePointCard } from './timeline/RestorePointCard.tsx';
import { type PreparedPlan, runsOf, useRecoveryPlan } from './use-recovery-plan.ts';
import { PublishedKit, useFetchedKit } from '../kit/PublishedKit.tsx';
import { BackupLocations } from './BackupLocations.tsx';
import { type StartPreset, usePresetLogin } from './start-preset.ts';
import '../runbooks/runbooks.css';

interface RecoveryFormProps extends Selection, DraftProps {
  home: HomeView;
  preset?: StartPreset | undefined;
  /** Buttons for the page head. */
  children: ReactNode;
}

/** Key this component by mode. */
export function RecoveryForm(props: RecoveryFormProps) {
  const { mode, home, draft, children } = props;
  const plan = useRecoveryPlan(props, home, draft);
  const { outlook, systems, error } = plan;
  if (outlook !== null) return <PreparedForm {...props} plan={{ ...plan, outlook }} />;
  return (
    <>
      <PageHead title={HEADLINE.withoutPoint(mode, systems)} detail={error === null ? START.listing : undefined}>
        {children}
      </PageHead>
      <ErrorMessage error={error} />
    </>
  );
}

function describePlan(plan: PreparedPlan) {
  const { mode, systems, timeline, point, restore, values, outage, since } = plan;
  if (timeline === null || restore === null || point === null) {
    const detail = `${HEADLINE.runbook(plan.outlook.systems)}${MODES[mode].detail}`;
    return { title: HEADLINE.withoutPoint(mode, systems), detail, loss: null };
  }
  const own = runsOf(plan).filter(({ run, runbook }) => overridesPoint(run, values.judgedOf(runbook)));
  const isTimed = filled(outage) !== undefined || mode !== 'live';
  const runs = new Map(own.map(({ system, run }) => [system, run]));
  const loss = isTimed ? measureLoss(restore, runs, Date.parse(since)) : null;
  const isOwn = own.length === systems.length;
  const claim = [
    ...(isOwn ? [] : [HEADLINE.claims[judgePoint(timeline, restore)]]),
    ...(own.length === 0 ? [] : [HEADLINE.overridden(own)]),
  ];
  return {
    title: isOwn ? HEADLINE.withoutPoint(mode, systems) : HEADLINE.withPoint(mode, systems, point, own),
    detail: (
      <>
        {claim.join(' ')} {isTimed ? HEADLINE.loss(mode, loss) : HEADLINE.needsOutage}
      </>
    ),
    loss: own.length === 0 ? loss : null,
  };
}

function findMissing(plan: PreparedPlan, draft: StartDraft, operator: OperatorChoice): string | null {
  const { mode, outage, systems, outlook } = plan;
  if (outage === null || (outage === '' && mode === 'live')) return MISSING.outage;
  const homeless = systems.find(
    ({ takesAddress, site }) => takesAddress && filled(draft.addresses[site] ?? '') === undefined,
  );
  if (homeless !== undefined) return SERVER.needAddress(outlook.sites.find(({ site }) => site === homeless.site)?.kind);
  const [attacked] = outlook.attacked_defaults ?? [];
  if (attacked !== undefined) return SERVER.needChoice(attacked);
  const refused = outlook.systems.find(({ problem }) => problem !== null);
  if (refused !== undefined) return MISSING.problem(refused.system);
  const runs = runsOf(plan).map(({ run }) => run);
  const isBlocked = blocksStart(plan.check.result) && draft.despitePreflight !== plan.check.targets;
  return missingToStart(runs, draft, operator, mode) ?? (isBlocked ? MISSING.preflight : null);
}

function PreparedForm({ plan, home, preset, draft, onChange, children }: RecoveryFormProps & { plan: PreparedPlan }) {
  const { mode, outlook } = plan;
  useAnswerFocus();
  const operator = useOperatorChoice(outlook.operators);
  usePresetLogin(preset, operator);
  const [leader, setLeader] = useYourName();
  const begin = useBegin(plan, draft, operator, leader);
  const [isTimeInvalid, setTimeInvalid] = useState(false);
  const server = mode === 'live' ? home.nightly_server : undefined;
  const before = plan.outlook.is_attack ? plan.since : undefined;
  const planAgain = (): void => {
    plan.reload();
    plan.check.again();
  };
  const fetching = useFetchedKit(server === undefined ? null : { before }, planAgain);
  const readAgain = (): void => {
    planAgain();
    fetching.again();
  };
  const runs = runsOf(plan);
  const by = outlook.operators.find(({ id }) => id === operator.person)?.name ?? draft.by.trim();
  const { title, detail, loss } = describePlan(plan);
  const form = { plan, draft, onChange };
  return (
    <div className="start-form">
      <PageHead title={title} detail={detail}>
        {children}
      </PageHead>
      <WrongClock warning={home?.wrong_clock} />
      {preset?.lead}
      {(server !== undefined || plan.isUnlisted) && <LockedCredentials onUnlocked={readAgain} />}
      <IncidentFields {...form} />
      {mode === 'live' && <Standbys {...form} />}
      <BackupLocations
        plan={plan}
        isAlwaysShown={preset !== undefined}
        onSelect={(locations) => onChange({ locations, point: null, confirmed: false })}
      />
      <RestorePointCard
        plan={plan}
        lost={loss?.seconds ?? null}
        by={by}
        onSelect={(point) => onChange({ point, confirmed: false })}
        onInvalid={setTimeInvalid}
      />
      {server !== undefined && <PublishedKit status={server} fetching={fetching} onAccepted={planAgain} />}
      {mode === 'live' && <Provisioning {...form} />}
      {mode === 'live' && <TargetCard {...form} map={home.map} operator={operator} />}
      {outlook.systems.map(({ system, problem }) => (
        <ErrorMessage key={system} error={problem} />
      ))}
      <Parameters {...form} systems={runs} by={by} />
      <section className="card start-section" aria-label={START.who}>
        <h2>{START.who}</h2>
        <div className="acks">
          {mode === 'live' && <FetchOnTarget {...form} />}
          {mode === 'live' && <Confirmations {...form} />}
          <StartWarnings draft={draft} onChange={onChange} systems={runs} />
          <OperatorPicker
            operator={operator}
            people={outlook.operators}
            required={mode === 'live'}
            onEnrolled={plan.reload}
          />
          {isLoneRehearsal(plan) && operator.person === '' && <NameField value={leader} onChange={setLeader} />}
          {mode !== 'live' && !isLoneRehearsal(plan) && operator.person === '' && (
            <TextField label={JOIN.by} value={draft.by} onChange={(name) => onChange({ by: name })} />
          )}
        </div>
      </section>
      <p className="s12 t3 gap">{SYSTEMS.objectives}</p>
      <footer className="start-actions">
        <ErrorMessage error={begin.error ?? plan.error} />
        <Estimate plan={plan} />
        <ReviewRunbook systems={outlook.systems} />
        <PrimaryButton
          id={`start ${mode}`}
          label={begin.busy ? START.starting : MODES[mode].start}
          missing={isTimeInvalid ? MISSING.point : (findMissing(plan, draft, operator) ?? undefined)}
          busy={begin.busy || !plan.isListed || fetching.isBusy}
          onPress={begin.run}
        />
      </footer>
    </div>
  );
}

/** The rehearsal of one system without dependencies is a run of its own, so nobody has to close an incident afterwards. */
const isLoneRehearsal = ({ mode, systems, incident, outlook }: PreparedPlan): boolean =>
  mode === 'rehearsal' &&
  systems.length === 1 &&
  incident === undefined &&
  outlook.systems.every(({ after }) => after.length === 0);

const describeSlots = ({ systems }: IncidentOutlook): string =>
  systems.flatMap(({ run }) => run?.copies.map(({ name, before }) => `${name} ${before ?? ''}`) ?? []).join();

function useBegin(plan: PreparedPlan, draft: StartDraft, operator: OperatorChoice, leader: string) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const { values, systems } = plan;
  return useAction(async () => {
    const request = plan.requestWith(values.typedOf);
    const outlook = await client.call('incident.prepare', request);
    const runs = outlook.systems.flatMap(({ run }) => run ?? []);
    // A parameter that was just typed may be invalid, or change the restore points. Show that before starting.
    const lacksReason = runs.some(asksWhyNotReady) && filled(draft.notReady) === undefined;
    if (lacksReason || outlook.needs.includes('params') || describeSlots(outlook) !== describeSlots(plan.outlook)) {
      values.judgeAll();
      return plan.reload();
    }
    const [only] = outlook.systems;
    if (isLoneRehearsal(plan) && only !== undefined) {
      const { runbook: id, params } = only;
      const { outage_at } = request;
      const { run } = await client.call('run.start', {
        id,
        mode: 'rehearsal',
        continuous: true,
        attended: true,
        params,
        outage_at,
        ...takeOperator(operator),
        operator: operator.person || filled(leader),
      });
      values.forget(id);
      return go({ screen: 'run', run });
    }
    const { id } = await client.call('incident.start', {
      ...request,
      ...reasonsOf(draft),
      ...takeOperator(operator),
      what: filled(draft.what.slice(0, 200)),
      by: filled(draft.by),
      fenced: [...draft.fenced],
      reviewed: draft.reviewed,
      old_site_reasons: Object.fromEntries(Object.entries(draft.oldSiteReasons).filter(([, why]) => why.trim() !== '')),
    });
    for (const { runbook } of systems) values.forget(runbook);
    go({ screen: 'incident', id });
  });
}

/** Offers to let the target fetch the backups that qualify, and says what access that gives it. */
function FetchOnTarget({ plan, draft, onChange }: DraftProps & { plan: PreparedPlan }) {
  if (!plan.hasRepository) return null;
  return (
    <>
      <CheckField
        label={FETCH.label}
        value={draft.fetchOnTarget}
        onChange={(fetchOnTarget) => onChange({ fetchOnTarget })}
      />
      <p className="s13 t2">{FETCH.effect}</p>
    </>
  );
}

function findObstacle({ mode, check }: PreparedPlan): string | null {
  if (mode !== 'live') return null;
  if (!check.isComplete || check.result === null) return ESTIMATE.unchecked;
  const { state } = judgePreflight(check.result);
  return state === 'unanswered' || state === 'failed' ? ESTIMATE[state] : null;
}

/** The footer's estimate. There is none for a target that has not answered. */
function Estimate({ plan }: { plan: PreparedPlan }) {
  const { transfer, systems } = plan.outlook;
  const snapshots = systems.flatMap(({ snapshot }) => snapshot ?? []);
  const isTimed = plan.outage !== null && plan.outage !== '';
  return (
    <div className="grow estimate">
      <p>{findObstacle(plan) ?? ESTIMATE.finish(plan.outlook, isTimed)}</p>
      {transfer !== undefined && <p className="s13 t2">{ESTIMATE.transfer(transfer)}</p>}
      {snapshots.length > 0 && <p className="s13 t3">{ESTIMATE.snapshots(snapshots)}</p>}
    </div>
  );
}

/** Shows the steps that would run, without leaving the form. */
function ReviewRunbook({ systems }: { systems: readonly SystemOutlook[] }) {
  const [shown, setShown] = useState<SystemOutlook | undefined>();
  const { result, error } = useQuery('runbook.get', shown === undefined ? null : { id: shown.runbook });
  const signature = shown?.run?.signature;
  return (
    <>
      <Button tall onPress={() => setShown(systems[0])}>
        {REVIEW.open(systems.length)}
      </Button>
      {shown !== undefined && (
        <DialogBox wide title={shown.title} error={error} actions={null} onClose={() => setShown(undefined)}>
          {systems.length > 1 && (
            <SelectField
              label={REVIEW.system}
              value={shown.system}
              options={systems.map(({ system }) => ({ value: system, label: systemName(system) }))}
              onChange={(name) => setShown(systems.find(({ system }) => system === name))}
            />
          )}
          {signature?.state === 'signed' && <p className="t2 gap-top">{REVIEW.signedBy(signature.signers)}</p>}
          <div className="doc reviewed-steps" role="region" tabIndex={0} aria-label={REVIEW.steps}>
            {result?.runbook.steps.map((step, index) => (
              <StepArticle key={step.id} step={step} number={index + 1} runbook={result.runbook} />
            ))}
          </div>
        </DialogBox>
      )}
    </>
  );
}
