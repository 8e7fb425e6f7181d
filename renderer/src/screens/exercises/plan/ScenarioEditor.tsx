/** Editor for a scenario's story and injects. */
import { Fragment, useState } from 'react';
import { FACT_LABELS, FactName } from '../../../../../electron/contract/scenario/facts.ts';
import type { Scenario } from '../../../../../electron/contract/scenario/scenario.ts';
import { Button } from '../../../components/Buttons.tsx';
import { RadioField, TextArea, TextField } from '../../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { useCall } from '../../../engine-context.ts';
import { missingInInject } from '../../tabletop/inject-draft.ts';
import { InjectForm } from '../../tabletop/InjectForm.tsx';
import { EDITOR } from './texts.ts';

interface FormProps {
  scenario: Scenario;
  onChange(scenario: Scenario): void;
}

interface ScenarioEditorProps extends FormProps {
  /** Scenario ID, or null for a new scenario. */
  id: string | null;
  onSaved(id: string): void;
  onDiscard(): void;
  onClose(): void;
}

/** Sentinel for the story tab. It is not a valid inject ID. */
const STORY = '-';

function StoryForm({ scenario, onChange }: FormProps) {
  const field = (name: 'title' | 'summary' | 'story' | 'note') => ({
    label: EDITOR.fields[name],
    value: scenario[name],
    onChange: (value: string) => onChange({ ...scenario, [name]: value }),
  });
  return (
    <>
      <div className="pair2">
        <TextField {...field('title')} required />
        <TextField
          label={EDITOR.fields.minutes}
          value={scenario.minutes === 0 ? '' : String(scenario.minutes)}
          onChange={(typed) => onChange({ ...scenario, minutes: Number(typed.replace(/\D/gu, '').slice(0, 4)) })}
        />
      </div>
      <TextField {...field('summary')} />
      <TextArea {...field('story')} rows={6} />
      <TextArea
        label={EDITOR.fields.objectives}
        rows={4}
        value={scenario.objectives.join('\n')}
        onChange={(text) => onChange({ ...scenario, objectives: text.split('\n') })}
      />
      <TextArea {...field('note')} rows={4} />
    </>
  );
}

function FactHelp() {
  return (
    <details className="folded">
      <summary>{EDITOR.facts}</summary>
      <p className="s13 t2 gap-top">{EDITOR.aboutFacts}</p>
      <dl className="kv gap-top">
        {FactName.options.map((name) => (
          <Fragment key={name}>
            <dt className="mono">{EDITOR.placeholder(name)}</dt>
            <dd>{FACT_LABELS[name]}</dd>
          </Fragment>
        ))}
      </dl>
    </details>
  );
}

function findMissing({ title, minutes, story, objectives, injects }: Scenario): string | undefined {
  const ofInjects = injects.flatMap((inject, index) => {
    const missing = missingInInject(inject);
    return missing === undefined ? [] : [EDITOR.ofInject(index, missing)];
  });
  return (
    firstMissing(
      [title, EDITOR.needTitle],
      [minutes > 0, EDITOR.needMinutes],
      [story, EDITOR.needStory],
      [objectives.join(''), EDITOR.needObjective],
    ) ?? ofInjects[0]
  );
}

export function ScenarioEditor({ id, scenario, onChange, onSaved, onDiscard, onClose }: ScenarioEditorProps) {
  const [shown, setShown] = useState(STORY);
  const { injects } = scenario;
  const inject = injects.find((one) => one.id === shown);
  const save = useCall('scenario.save', { id, scenario }, (saved) => onSaved(saved.id));
  const add = (): void => {
    // This ID is temporary. On save, the ID is derived from the title.
    const added = { id: `new-${crypto.randomUUID()}`, at: 'manual', title: '' };
    onChange({ ...scenario, injects: [...injects, added] });
    setShown(added.id);
  };
  const remove = (): void => {
    onChange({ ...scenario, injects: injects.filter((one) => one !== inject) });
    setShown(STORY);
  };
  const parts = injects.map((one) => ({ value: one.id, label: EDITOR.inject(one.at, one.title) }));
  return (
    <FormDialog
      title={EDITOR.title(id === null)}
      wide
      id={`save ${id ?? ''}`}
      label={EDITOR.submit}
      escape={EDITOR.escape}
      missing={findMissing(scenario)}
      submit={save}
      onClose={onClose}
      more={
        <Button look="quiet" onPress={onDiscard}>
          {EDITOR.discard}
        </Button>
      }
    >
      <div className="scenario-editor">
        <div className="stack">
          <RadioField
            legend={EDITOR.parts}
            hideLegend
            value={shown}
            onChange={setShown}
            options={[{ value: STORY, label: EDITOR.story }, ...parts]}
          />
          <Button onPress={add}>{EDITOR.add}</Button>
          {inject !== undefined && (
            <Button look="danger" onPress={remove}>
              {EDITOR.remove}
            </Button>
          )}
        </div>
        <div className="stack loose">
          {inject === undefined ? (
            <StoryForm scenario={scenario} onChange={onChange} />
          ) : (
            <InjectForm
              key={inject.id}
              inject={inject}
              onChange={(edited) => onChange({ ...scenario, injects: injects.with(injects.indexOf(inject), edited) })}
            />
          )}
          <FactHelp />
        </div>
      </div>
    </FormDialog>
  );
}
