/** The start form: runbook, incident start, restore point, target and operator. */
import type { ReactNode } from 'react';
import type { CopySlot } from '../../../../electron/contract/copies.ts';
import type { MethodResult, RunbookRow } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { takeText, TextField } from '../../components/Fields.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { parseMillis } from '../../wording.ts';
import { IncidentFields, type IncidentMembership, missingToJoin, toStartParams } from './IncidentFields.tsx';
import { type OperatorChoice, useOperatorChoice } from './OperatorFields.tsx';
import { OperatorPicker } from './OperatorPicker.tsx';
import { OutageField } from './OutageField.tsx';
import { missingToStart, type StartDraft } from './start-draft.ts';
import { StartCopies } from './StartCopies.tsx';
import { focusNextAnswer, StartQuestion, useAnswerFocus } from './StartQuestion.tsx';
import { type ServerChoice, StartTarget } from './StartTarget.tsx';
import { StartWarnings } from './StartWarnings.tsx';
import { MISSING, MODES, OUTAGE, PICKER, START } from './texts.ts';
import { type StartValuesState, useStartValues } from './use-start-values.ts';
import type { RecoveryTime } from '../../../../electron/contract/recovery-time.ts';
import { StartSnapshot } from './rebuild/StartSnapshot.tsx';
import { CLUSTER, SERVER } from './rebuild/texts.ts';
import { RECOVERY_TIME } from '../../../../electron/contract/point-in-time.ts';
import { PointInTime } from './PointInTime.tsx';

interface StartFormProps {
  row: Pick<RunbookRow, 'id' | 'title' | 'system' | 'example'>;
  mode: Mode;
  offered: IncidentMembership | null;
  servers: ServerChoice | null;
  draft: StartDraft;
  recoveryTime: RecoveryTime | null;
  head(title: string, outlook?: string): ReactNode;
  onChange(part: Partial<StartDraft>): void;
  onOtherRunbook(): void;
  /** Content shown next to the start button. */
  children: ReactNode;
}

type PreparedProps = StartFormProps & { values: StartValuesState; prepared: MethodResult<'run.prepare'> };

/** Key this component by runbook and mode. */
export function StartForm(props: StartFormProps) {
  const { row, mode, head } = props;
  const values = useStartValues(row.id, mode);
  if (values.prepared !== null) return <PreparedForm {...props} values={values} prepared={values.prepared} />;
  return (
    <>
      {head(START.title(mode, row))}
      <ErrorMessage error={values.error} />
    </>
  );
}

type Prepared = PreparedProps['prepared'];

const missingAddress = ({ rebuild }: Prepared): string =>
  rebuild?.cluster === undefined ? SERVER.needAddress : CLUSTER.needContext;

const keptStartOf = (part: IncidentMembership | null, { outage }: Prepared): string | null =>
  part?.incident.outage_at ?? (outage?.is_own === true ? outage.outage_at : null);

function PreparedForm(props: PreparedProps) {
  const { row, mode, offered, draft, values, prepared, onChange } = props;
  const place = useAnswerFocus(props.servers?.hasSwitched !== true);
  const now = useNow();
  const operator = useOperatorChoice(prepared.operators);
  const part = draft.joins ? offered : null;
  const kept = keptStartOf(part, prepared);
  const outage = kept ?? (draft.outage === '' ? (prepared.outage?.outage_at ?? '') : draft.outage);
  const since = parseMillis(outage);
  const begin = useBegin(props, { ...draft, outage }, part, operator);
  const missing =
    outage === null || (outage === '' && mode === 'live')
      ? MISSING.outage
      : values.needsAddress
        ? missingAddress(prepared)
        : (missingToStart(prepared, draft, operator, mode) ?? missingToJoin(part, draft, operator.person !== ''));
  const by = prepared.operators.find(({ id }) => id === operator.person)?.name ?? '';
  const outlook = mode === 'live' ? START.outlook(props.recoveryTime, prepared.copies, since ?? now) : undefined;
  const slots = prepared.copies.filter(({ copies, problem }) => copies.length > 0 || problem !== null);
  const time = prepared.questions.find(({ name }) => name === RECOVERY_TIME);
  return (
    <>
      {props.head(START.title(mode, row), outlook)}
      <div ref={place} className="card start-questions">
        <SelectedRunbook {...props} />
        {(mode !== 'tabletop' || offered !== null) && (
          <StartQuestion title={START.when}>
            {kept === null ? (
              <OutageField
                optional={mode !== 'live'}
                value={outage}
                onChange={(time) => onChange({ outage: time })}
                onEstimate={() => setTimeout(() => focusNextAnswer(place.current))}
              />
            ) : (
              <p className="answer">{OUTAGE.kept(Date.parse(kept), now)}</p>
            )}
            {offered !== null && (
              <IncidentFields part={offered} draft={draft} needsName={operator.person === ''} onChange={onChange} />
            )}
          </StartQuestion>
        )}
        {(slots.length > 0 || time !== undefined) && (
          <StartQuestion title={START.copy}>
            {slots.map((slot) => (
              <StartCopies
                key={slot.name}
                runbook={slot.called ?? row.id}
                slot={slot}
                question={prepared.questions.find(({ name }) => name === slot.name)}
                value={values.params[slot.name] ?? ''}
                since={since}
                by={by}
                onChoose={(value) => values.chooseCopy(slot.name, value)}
                onProven={values.reload}
              />
            ))}
            {time !== undefined && (
              <PointInTime
                slots={slots}
                value={values.typed[RECOVERY_TIME] ?? time.value ?? ''}
                problem={time.problem}
                onType={values.typeTime}
                onSet={values.chooseTime}
              />
            )}
          </StartQuestion>
        )}
        {values.snapshots !== null && (
          <StartSnapshot
            query={values.snapshots}
            chosen={values.typed['snapshot'] ?? ''}
            onChoose={values.chooseSnapshot}
          />
        )}
        <StartTarget
          {...{ mode, prepared, values, by }}
          servers={props.servers}
          runbook={row.id}
          isConfirmed={draft.confirmed}
          onConfirm={(confirmed) => onChange({ confirmed })}
        />
        <StartQuestion title={START.who}>
          <OperatorPicker
            operator={operator}
            people={prepared.operators}
            required={prepared.needs.includes('operator')}
            onEnrolled={values.reload}
          />
          {mode !== 'tabletop' && (
            <StartWarnings failure={values.failure} prepared={prepared} draft={draft} onChange={onChange} />
          )}
        </StartQuestion>
        <div className="start-actions">
          <ErrorMessage error={begin.error ?? values.error} />
          <div className="row wrap">
            <PrimaryButton
              id={`start ${row.id} ${mode}`}
              label={begin.busy ? START.starting : MODES[mode].start}
              missing={begin.busy ? undefined : (missing ?? undefined)}
              busy={begin.busy}
              onPress={begin.run}
            />
            {props.children}
          </div>
        </div>
      </div>
    </>
  );
}

function SelectedRunbook({ row, mode, draft, onChange, onOtherRunbook, servers, prepared: { outage } }: PreparedProps) {
  const known = outage?.is_own === true ? outage.what : null;
  return (
    <StartQuestion title={MODES[mode].what}>
      <div className="row wrap what-is-down">
        <b className="med">{servers === null ? START.runbook(row) : PICKER.system(row)}</b>
        <Button look="quiet" label={START.changeAnswer(MODES[mode].what)} onPress={onOtherRunbook}>
          {START.change}
        </Button>
        {known !== null && <span className="t2 anywhere">{START.knownCause(known)}</span>}
        {mode === 'live' && known === null && (
          <TextField {...START.happened} value={draft.what} onChange={(what) => onChange({ what })} />
        )}
      </div>
    </StartQuestion>
  );
}

const describeSlots = (slots: readonly CopySlot[]): string =>
  slots.map(({ name, before }) => `${name} ${before ?? ''}`).join();

function useBegin(
  { row: { id }, mode, values, prepared }: PreparedProps,
  draft: StartDraft,
  part: IncidentMembership | null,
  operator: OperatorChoice,
) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const { params } = values;
  return useAction(async () => {
    const { needs, copies } = await client.call('run.prepare', { id, mode, params });
    // A parameter that was just typed may have changed the available restore points. Show them to the user before
    // starting.
    const areOthers = describeSlots(copies) !== describeSlots(prepared.copies);
    if (areOthers || needs.includes('params') || (needs.includes('not-ready') && draft.notReady === '')) {
      values.setJudged(values.typed);
      return values.reload();
    }
    const passphrase = takeText(operator.passphrase);
    operator.setPresent(false);
    operator.passphrase.current?.focus(); // Ready for retyping if the passphrase is rejected.
    const { run } = await client.call('run.start', {
      id,
      mode,
      params,
      ...toStartParams(draft, part),
      ...(operator.person === '' ? {} : { operator: operator.person }),
      ...(passphrase === '' ? {} : { passphrase }),
    });
    values.forget();
    go({ screen: 'run', run });
  });
}
