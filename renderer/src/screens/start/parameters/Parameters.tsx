/** Everything that can be set for one system: its parameters, and backups or a snapshot other than the restore point's. */
import { ChevronDown, ChevronRight } from 'lucide-react';
import { useState } from 'react';
import { findFailure } from '../../../../../electron/contract/target-tests.ts';
import { CheckField } from '../../../components/Fields.tsx';
import { systemName } from '../../../wording.ts';
import { type ParamValues, withValue } from '../param-values.ts';
import { type DraftProps, needsConfirmation } from '../start-draft.ts';
import { START, VALUES, COPIES } from '../texts.ts';
import type { PreparedPlan, PreparedSystem } from '../use-recovery-plan.ts';
import { SnapshotField } from './SnapshotField.tsx';
import { sortQuestions } from './sort-questions.ts';
import { SystemParameters } from './SystemParameters.tsx';
import type { RestorePointSlot, OfferedRestorePoint } from '../../../../../electron/contract/restore-points.ts';
import type { ParamQuestion } from '../../../../../electron/contract/run-methods.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { RestorePointChoice } from '../RestorePointChoice.tsx';

interface ParametersProps extends DraftProps {
  plan: PreparedPlan;
  systems: readonly PreparedSystem[];
  by: string;
}

function Overrides({ plan, system, by }: Pick<ParametersProps, 'plan' | 'by'> & { system: PreparedSystem }) {
  const { runbook, run, params } = system;
  const { typed, setJudged } = plan.values.of(runbook);
  const ofPoint = plan.restore?.systems.find((one) => one.system === system.system)?.params ?? {};
  const set = (name: string, value: string): void =>
    setJudged(withValue(typed, name, value === '' || value === ofPoint[name] ? undefined : value));
  return (
    <>
      {sortQuestions(run).slots.map((slot) => (
        <BackupField
          key={slot.name}
          runbook={slot.called ?? runbook}
          slot={slot}
          question={run.questions.find(({ name }) => name === slot.name)}
          value={typed[slot.name] ?? ofPoint[slot.name] ?? slot.chosen?.value ?? ''}
          since={Date.parse(plan.since)}
          by={by}
          onChoose={(value) => set(slot.name, value)}
          onProven={plan.reload}
        />
      ))}
      {run.rebuild !== undefined && (
        <SnapshotField
          request={{
            id: runbook,
            mode: plan.mode,
            params: withValue(params, 'snapshot', undefined),
            is_attack: plan.outlook.is_attack,
          }}
          chosen={typed['snapshot'] ?? ''}
          onChoose={(id) => set('snapshot', id)}
        />
      )}
    </>
  );
}

/** If a system has no choice of server, only its own parameters can fix a target that fails its check. */
function suspectParams({ systems, check }: PreparedPlan, { system, run }: PreparedSystem): string[] {
  const hasServerField = systems.some((one) => one.system === system && (one.hasChoice || one.takesAddress));
  const targets = check.result?.systems.find((one) => one.system === system)?.targets ?? [];
  return hasServerField || findFailure(targets) === null ? [] : run.of_places;
}

export function Parameters({ plan, systems, by, draft, onChange }: ParametersProps) {
  const { mode } = plan;
  const [showsAll, setShowsAll] = useState(false);
  const isSeveral = systems.length > 1;
  const rows = systems.flatMap((system) => {
    const { slots, others } = sortQuestions(system.run, plan.values.typedOf(system.runbook));
    const hasOverrides = slots.length > 0 || system.run.rebuild !== undefined;
    return hasOverrides || others.length > 0 ? [{ system, others, hasOverrides }] : [];
  });
  const isConfirmed = systems.some(({ run }) => needsConfirmation(run, mode));
  if (rows.length === 0 && !isConfirmed) return null;
  const valuesOf = (runbook: string) => {
    const values = plan.values.of(runbook);
    const setTyped = (typed: ParamValues): void => {
      values.setTyped(typed);
      onChange({ confirmed: false });
    };
    return { ...values, setTyped };
  };
  const Chevron = showsAll ? ChevronDown : ChevronRight;
  return (
    <section className="card start-section" aria-label={START.values}>
      <h2>{START.values}</h2>
      <div className="stack">
        {isSeveral && (
          <button
            type="button"
            className="btn btn-quiet"
            aria-expanded={showsAll}
            onClick={() => setShowsAll(!showsAll)}
          >
            <Chevron size={14} aria-hidden="true" />
            {VALUES.ofEachSystem}
          </button>
        )}
        {rows.map(({ system, others, hasOverrides }) => (
          <SystemParameters
            key={system.runbook}
            mode={mode}
            run={{ ...system.run, questions: others }}
            values={valuesOf(system.runbook)}
            name={isSeveral ? systemName(system.system) : undefined}
            suspects={suspectParams(plan, system)}
            isBrief={isSeveral && !showsAll}
            more={hasOverrides ? <Overrides plan={plan} system={system} by={by} /> : null}
          />
        ))}
        {isConfirmed && (
          <CheckField
            label={VALUES.confirm}
            value={draft.confirmed}
            onChange={(confirmed) => onChange({ confirmed })}
          />
        )}
      </div>
    </section>
  );
}

interface BackupFieldProps {
  runbook: string;
  slot: RestorePointSlot;
  question: ParamQuestion | undefined;
  value: string;
  since: number | null;
  by: string;
  onChoose(value: string): void;
  onProven(): void;
}

/** Selects one backup of a system, instead of the one that the restore point selects. */
function BackupField({ runbook, question, by, onProven, ...choice }: BackupFieldProps) {
  const { client, dialogs } = useEngine();
  const { slot, value, onChoose } = choice;
  const [proving, setProving] = useState('');
  const prove = useAction(async ({ name, location, value: tested }: OfferedRestorePoint) => {
    setProving(tested);
    await client.call('run.prove-copy', { id: runbook, check: slot.check, copy: name, location, by }).finally(onProven);
  });
  const chooseFile = async (): Promise<void> => {
    const path = await dialogs.chooseOpen({
      title: COPIES.otherFile,
      kinds: [],
      folder: question?.type === 'directory',
    });
    if (path !== null) onChoose(path);
  };
  const action = (copy: OfferedRestorePoint) =>
    slot.check !== null &&
    (copy.standing === 'none' || copy.standing === 'outdated') && (
      <Button disabled={prove.busy} label={COPIES.proveNamed(copy.name)} onPress={() => prove.run(copy)}>
        {prove.busy && proving === copy.value ? COPIES.proving : COPIES.prove}
      </Button>
    );
  return (
    <div className="stack tight">
      <RestorePointChoice {...choice} action={action} />
      {!slot.copies.some((copy) => copy.value === value) && (value !== '' || slot.problem === null) && (
        <Notice tone="amber">{COPIES.unlisted(value)}</Notice>
      )}
      {(question?.type === 'file' || question?.type === 'directory') && (
        <div className="row">
          <Button look="quiet" onPress={chooseFile}>
            {COPIES.otherFile}…
          </Button>
        </div>
      )}
      <ErrorMessage error={prove.error} />
    </div>
  );
}
