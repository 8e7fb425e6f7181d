/** Offers to run the provisioning scripts of the selected systems, and enters the addresses that they give. */
import { useState } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { takeOperator, useOperatorChoice } from './OperatorFields.tsx';
import { OperatorPicker } from './OperatorPicker.tsx';
import { type DraftProps, filled } from './start-draft.ts';
import { MISSING, PROVISION } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

type Props = DraftProps & { plan: PreparedPlan };

const listScripts = ({ outlook }: PreparedPlan): string[] => [
  ...new Set(outlook.systems.flatMap(({ provision_script: script }) => script ?? [])),
];

function ProvisionDialog({ plan, draft, onChange, onClose }: Props & { onClose(): void }) {
  const { client } = useEngine();
  const { outlook } = plan;
  const operator = useOperatorChoice(outlook.operators);
  const task = useTask('provision');
  const isUnsigned = outlook.needs.includes('unsigned');
  const submit = useAction(async () => {
    const { outage_at, targets } = await client.call('incident.provision', {
      ...plan.requestWith(plan.values.judgedOf),
      ...takeOperator(operator),
      what: filled(draft.what.slice(0, 200)),
      acknowledge_unsigned: filled(draft.unsigned),
    });
    const servers = Object.fromEntries(Object.keys(targets).map((site) => [site, 'new'] as const));
    onChange({
      outage: outage_at,
      servers: { ...draft.servers, ...servers },
      addresses: { ...draft.addresses, ...targets },
      confirmed: false,
    });
    plan.reload();
    onClose();
  });
  const missing = firstMissing(
    [plan.outage ?? '', MISSING.outage],
    [!isUnsigned || draft.unsigned, MISSING.unsigned],
    [operator.person, MISSING.operator],
    [operator.present || submit.busy, MISSING.passphrase],
  );
  return (
    <>
      <FormDialog
        wide
        id="provision"
        title={PROVISION.title}
        label={PROVISION.run}
        missing={missing}
        submit={submit}
        onClose={onClose}
      >
        <p className="t2">{PROVISION.effect(listScripts(plan))}</p>
        {isUnsigned && (
          <TextField
            label={PROVISION.unsigned}
            value={draft.unsigned}
            onChange={(unsigned) => onChange({ unsigned })}
          />
        )}
        <OperatorPicker operator={operator} people={outlook.operators} required onEnrolled={plan.reload} />
        <TaskCard task={task} />
      </FormDialog>
    </>
  );
}

export function Provisioning(props: Props) {
  const [isOpen, setOpen] = useState(false);
  const task = useTask('provision');
  const scripts = listScripts(props.plan);
  if (scripts.length === 0) return null;
  return (
    <>
      <Notice tone="blue" shape="needs">
        <div className="row">
          <p className="grow">{PROVISION.offer(scripts)}</p>
          <Button onPress={() => setOpen(true)}>{PROVISION.open}</Button>
        </div>
      </Notice>
      {isOpen ? <ProvisionDialog {...props} onClose={() => setOpen(false)} /> : <TaskCard task={task} />}
    </>
  );
}
