/** Previews the selected scenario as participants will hear it, and lists the variables that have no value. */
import { ChevronDown, Pencil } from 'lucide-react';
import { useState } from 'react';
import { AskedFact, type Facts } from '../../../../../electron/contract/scenario/facts.ts';
import { listComingInjects, listUsedFacts } from '../../../../../electron/contract/scenario/fill-scenario.ts';
import { fillPieces, fillText } from '../../../../../electron/contract/scenario/fill-text.ts';
import {
  type Scenario,
  SCENARIO_SUFFIX,
  type ScenarioEntry,
} from '../../../../../electron/contract/scenario/scenario.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { MoreMenu } from '../../../components/MoreMenu.tsx';
import { Notice, SavedNotice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { CHOICE, PREVIEW } from './texts.ts';

interface ScenarioPreviewProps {
  entry: ScenarioEntry;
  facts: Facts;
  onEdit(): void;
  onFacts(): void;
  onRemove(): void;
}

/** Injects that contain a variable are expanded by default. */
function InjectSchedule({ scenario, facts }: { scenario: Scenario; facts: Facts }) {
  const injects = listComingInjects(scenario, facts);
  if (injects.length === 0) return null;
  return (
    <div>
      <h3 className="label">{PREVIEW.next}</h3>
      <ol className="scenario-hour">
        {injects.map((inject) => (
          <li key={inject.id}>
            <details open={fillPieces(inject.text ?? '', facts).some(({ isFact }) => isFact)}>
              <summary>
                <span className="t3 tn">{PREVIEW.time(inject.at)}</span>
                <b className="med">
                  <MarkedText text={inject.title} facts={facts} />
                </b>
                <span className="t3">
                  {PREVIEW.askedOf((inject.for ?? []).flatMap((who) => fillText(who, facts) || []))}
                </span>
                <ChevronDown size={14} className="t3" aria-hidden="true" />
              </summary>
              <p className="t2">
                <MarkedText text={inject.text ?? ''} facts={facts} />
              </p>
            </details>
          </li>
        ))}
      </ol>
    </div>
  );
}

function Story({ scenario, facts, onFacts }: { scenario: Scenario; facts: Facts; onFacts(): void }) {
  const unknown = listUsedFacts(scenario).filter(
    (name) => facts[name] === undefined && AskedFact.safeParse(name).success,
  );
  return (
    <>
      {scenario.story.split('\n\n').map((paragraph, index) => (
        <p key={index} className="scenario-story">
          <MarkedText text={paragraph} facts={facts} />
        </p>
      ))}
      {unknown.length > 0 && (
        <Notice tone="amber" shape="unknown">
          <div className="row">
            <span className="grow">{PREVIEW.unknown(unknown)}</span>
            <Button onPress={onFacts}>{PREVIEW.add}</Button>
          </div>
        </Notice>
      )}
      <dl className="kv">
        <dt>{PREVIEW.objectives}</dt>
        <dd>{scenario.objectives.flatMap((text) => fillText(text, facts) || []).join(' · ')}</dd>
      </dl>
      <InjectSchedule scenario={scenario} facts={facts} />
    </>
  );
}

/** Key this component by scenario ID. */
export function ScenarioPreview({ entry, facts, onEdit, onFacts, onRemove }: ScenarioPreviewProps) {
  const { id, source, scenario } = entry;
  const { client, dialogs } = useEngine();
  const [saved, setSaved] = useState<string | null>(null);
  const save = useAction(async () => {
    const name = `${id}${SCENARIO_SUFFIX}`;
    const path = await dialogs.chooseSave({ title: PREVIEW.saveDialog, name, kinds: CHOICE.fileKinds });
    if (path !== null) await client.call('scenario.export', { id, path });
    setSaved(path);
  });
  return (
    <section className="card scenario-preview" aria-label={PREVIEW.region}>
      <div className="row wrap">
        <h2 className="grow">
          {scenario === null ? id : <MarkedText text={scenario.title} facts={facts} />}
          {scenario !== null && PREVIEW.length(scenario.minutes)}
        </h2>
        {scenario !== null && (
          <>
            <span className="s12 t3">
              <span className="param">{PREVIEW.marked}</span> {PREVIEW.areFacts}
            </span>
            <Button onPress={onEdit}>
              <Pencil size={14} aria-hidden="true" />
              {PREVIEW.edit}
            </Button>
          </>
        )}
        <MoreMenu
          below
          items={[
            scenario !== null && { id: 'facts', label: PREVIEW.facts, run: onFacts },
            scenario !== null && { id: 'save', label: PREVIEW.saveAs, run: save.run },
            source !== 'ready' && {
              id: 'remove',
              label: source === 'edited' ? PREVIEW.restore : PREVIEW.remove,
              danger: true,
              run: onRemove,
            },
          ]}
        />
      </div>
      <ErrorMessage error={entry.error ?? save.error} />
      <SavedNotice path={saved} />
      {scenario !== null && <Story scenario={scenario} facts={facts} onFacts={onFacts} />}
    </section>
  );
}

/** Renders scenario text with its variables substituted and highlighted. */
function MarkedText({ text, facts }: { text: string; facts: Facts }) {
  return fillPieces(text, facts).map((piece, index) =>
    piece.isFact ? (
      <mark key={index} className="param">
        {piece.text}
      </mark>
    ) : (
      piece.text
    ),
  );
}
