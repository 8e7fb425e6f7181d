/** Shows the debrief and action items next to the report of a finished run. */
import { useState } from 'react';
import type { RecordedHotWash } from '../../../../electron/contract/after-action.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { NewActionItemDialog } from '../findings/ActionItemDialogs.tsx';
import { actionItemLabel } from '../findings/texts.ts';
import { HotWashDialog } from './HotWashDialog.tsx';
import { REPORT } from './texts.ts';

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
