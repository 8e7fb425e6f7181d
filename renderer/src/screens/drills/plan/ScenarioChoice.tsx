/** The scenario picker. */
import type { Facts } from '../../../../../electron/contract/scenario/facts.ts';
import { fillText } from '../../../../../electron/contract/scenario/fill-text.ts';
import type { ScenarioEntry } from '../../../../../electron/contract/scenario/scenario.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { RadioField } from '../../../components/Fields.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { CHOICE } from './texts.ts';

interface ScenarioChoiceProps {
  scenarios: readonly ScenarioEntry[];
  facts: Facts;
  chosen: string;
  onChoose(id: string): void;
  onOpened(id: string): void;
  onWrite(): void;
}

export function ScenarioChoice({ scenarios, facts, chosen, onChoose, onOpened, onWrite }: ScenarioChoiceProps) {
  const { client, dialogs } = useEngine();
  const open = useAction(async () => {
    const path = await dialogs.chooseOpen({ title: CHOICE.openDialog, kinds: CHOICE.fileKinds });
    if (path !== null) onOpened((await client.call('scenario.import', { path })).id);
  });
  const options = scenarios.map(({ id, scenario }) => ({
    value: id,
    label: <b>{scenario === null ? id : fillText(scenario.title, facts)}</b>,
    detail: scenario === null ? CHOICE.invalid : fillText(scenario.summary, facts),
  }));
  return (
    <div className="scenario-choice">
      <RadioField legend={CHOICE.legend} hideLegend value={chosen} onChange={onChoose} options={options} />
      <div className="others">
        <Button onPress={onWrite}>{CHOICE.write}</Button>
        <Button onPress={open.run}>{CHOICE.open}</Button>
      </div>
      <ErrorMessage error={open.error} />
    </div>
  );
}
