/** Shows the debrief and action items next to the report of a finished run. */
import { useState } from 'react';
import {
  type RecordedHotWash,
  HOT_WASH_PARTS,
  HOT_WASH_QUESTIONS,
  type HotWash,
} from '../../../../electron/contract/after-action.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange, useCall } from '../../engine-context.ts';
import { NewActionItemDialog } from '../action-items/ActionItemDialogs.tsx';
import { actionItemLabel } from '../action-items/texts.ts';
import { formatUtcDateTime } from '../../../../electron/contract/wording.ts';
import { TextArea } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { REPORT, DEBRIEF } from './texts.ts';

interface AfterActionProps {
  run: string;
  /** A tabletop exercise includes its own debrief, so no debrief form is offered. */
  isTabletop: boolean;
  /** Whether to open the debrief dialog immediately. */
  asked: boolean;
  onChanged(): void;
}

export function AfterAction({ run, isTabletop, asked, onChanged }: AfterActionProps) {
  const wash = useQuery('run.hot-wash', { run });
  const plan = useQuery('finding.plan', {});
  const [dialog, setDialog] = useState<'hot-wash' | 'raise' | null>(asked ? 'hot-wash' : null);
  useReloadOnHomeChange(plan);
  const close = (changed: boolean): void => {
    setDialog(null);
    if (!changed) return;
    wash.reload();
    plan.reload();
    onChanged();
  };
  const found = (plan.result?.findings ?? []).filter((finding) => finding.run === run || finding.retest_run === run);
  const said: RecordedHotWash | null = wash.result;
  const hasDebrief = !isTabletop || said !== null;
  return (
    <>
      <h2 className="label">{REPORT.afterwards}</h2>
      {hasDebrief && <p className="s13 t2">{said === null ? REPORT.noDebrief : REPORT.debriefBy(said.by)}</p>}
      {found.length > 0 && (
        <ul className="signed">
          {found.map((finding) => (
            <li key={`${finding.runbook}/${finding.id}`}>
              <StatusIcon state={actionItemLabel(finding)} />
              <ScreenLink className="anywhere" to={{ screen: 'findings' }}>
                {finding.title}
              </ScreenLink>
              {finding.retest_run === run && <span className="end t3 s12">{REPORT.retested}</span>}
            </li>
          ))}
        </ul>
      )}
      <div className="stack tight">
        {hasDebrief && <Button onPress={() => setDialog('hot-wash')}>{REPORT.debrief(said === null)}</Button>}
        <Button onPress={() => setDialog('raise')}>{REPORT.addActionItem}</Button>
      </div>
      {dialog === 'hot-wash' && (said !== null || wash.result === null) && (
        <HotWashDialog key={said?.at ?? 'first'} run={run} before={said} onClose={close} />
      )}
      {dialog === 'raise' && <NewActionItemDialog of={{ run }} onClose={(raised) => close(raised !== null)} />}
    </>
  );
}

/** The five-question debrief at the end of a run. Its event type is `run.hot-wash`. */
function HotWashDialog({
  run,
  before,
  onClose,
}: {
  run: string;
  before: RecordedHotWash | null;
  onClose(said: boolean): void;
}) {
  const [said, setSaid] = useState<HotWash>(before?.said ?? {});
  const [by, setBy] = useYourName();
  const words: HotWash = Object.fromEntries(
    HOT_WASH_PARTS.flatMap((part) => ((said[part] ?? '').trim() === '' ? [] : [[part, said[part]]])),
  );
  const record = useCall('run.say-hot-wash', { run, by, said: words }, () => onClose(true));
  const missing = firstMissing([Object.keys(words).length !== 0, DEBRIEF.needAnswer], [by, FORM.needName]);
  return (
    <FormDialog
      title={DEBRIEF.title}
      wide
      onClose={() => onClose(false)}
      id={`hot-wash ${run}`}
      label={DEBRIEF.submit(before === null)}
      missing={missing}
      submit={record}
    >
      <p className="t2">
        {before === null ? DEBRIEF.introduction : DEBRIEF.recordedBy(before.by, formatUtcDateTime(before.at))}
      </p>
      {HOT_WASH_PARTS.map((part, index) => (
        <TextArea
          key={part}
          label={HOT_WASH_QUESTIONS[part]}
          rows={2}
          autoFocus={index === 0}
          value={said[part] ?? ''}
          onChange={(text) => setSaid((old) => ({ ...old, [part]: text }))}
        />
      ))}
      <NameField run={run} value={by} onChange={setBy} />
    </FormDialog>
  );
}
