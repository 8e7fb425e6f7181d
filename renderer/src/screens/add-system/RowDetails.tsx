/** The services, data, secrets and settings of one proposed system. */
import type { Ref } from 'react';
import { describeCopy, NOT_PART_OF_SYSTEM } from '../../../../electron/contract/add-system.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { Card } from '../../components/Card.tsx';
import { memberOf, TextField } from '../../components/Fields.tsx';
import { Table } from '../../components/Table.tsx';
import { templateValueOf } from '../../../../electron/contract/adopted-example.ts';
import { Notice } from '../../components/StatusLabels.tsx';
import { DataCard } from './DataCard.tsx';
import type { DataAction, FormProps } from './form-props.ts';
import type { TokenField } from './HealthCheckFields.tsx';
import { SettingsCard } from './SettingsCard.tsx';
import { ROWS, SECRETS, SERVICES, TEMPLATE } from './texts.ts';

interface Props extends FormProps {
  kubeconfig: string;
  token: TokenField;
  heading: Ref<HTMLHeadingElement>;
  onData(action: DataAction, item: string): void;
}

export function RowDetails({ kubeconfig, token, heading, onData, ...form }: Props) {
  const { proposal, settings } = form;
  return (
    <section className="proposal" aria-label={ROWS.detailsOf(settings.name)}>
      <div className="row wrap proposal-head">
        <h2 ref={heading} tabIndex={-1}>
          {ROWS.detailsOf(settings.name)}
        </h2>
        <p className="s13 t3">
          {proposal.title}: {describeCopy(proposal, settings).what}
        </p>
      </div>
      <div className="stack">
        <ServicesCard {...form} />
        <DataCard {...form} onData={onData} />
        <SecretsCard proposal={proposal} />
        <TemplateCard {...form} />
      </div>
      <SettingsCard {...form} kubeconfig={kubeconfig} token={token} />
    </section>
  );
}

function ServicesCard({ proposal, settings, edit }: FormProps) {
  const hasImages = proposal.source !== 'server';
  // In a cluster, the name of an image includes its source, and its size is not known yet.
  const hasSizes = hasImages && proposal.source !== 'kubernetes';
  const include = (name: string, isOn: boolean): void => {
    const others = Object.entries(settings.exclude).filter(([one]) => one !== name);
    edit({ ...settings, exclude: Object.fromEntries(isOn ? others : [...others, [name, NOT_PART_OF_SYSTEM]]) });
  };
  return (
    <Card title={SERVICES.title(proposal)}>
      <Table columns={SERVICES.columns(proposal)}>
        {proposal.services.map(({ name, image }) => {
          const isPart = !(name in settings.exclude);
          const paused = memberOf(settings.paused, name, (all) => edit({ ...settings, paused: all }));
          return (
            <tr key={name}>
              <td>
                <label className="tick med">
                  <input type="checkbox" checked={isPart} onChange={(event) => include(name, event.target.checked)} />
                  {name}
                </label>
              </td>
              {hasImages && <td className="mono s12 anywhere">{image?.name}</td>}
              {hasSizes && <td className="t3">{image?.source}</td>}
              <td>
                <label className="tick t2">
                  <input
                    type="checkbox"
                    aria-label={SERVICES.pause(name)}
                    disabled={!isPart}
                    checked={paused.value}
                    onChange={(event) => paused.onChange(event.target.checked)}
                  />
                  {SERVICES.paused}
                </label>
              </td>
              {hasSizes && <td className="num nw">{image?.size != null && formatBytes(image.size)}</td>}
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

function SecretsCard({ proposal }: Pick<FormProps, 'proposal'>) {
  return (
    <section className="card" aria-label={SECRETS.title}>
      <div className="body stack s13">
        <p className="t2">
          <b className="semi t1">{SECRETS.title}</b> {SECRETS.found(proposal)}
        </p>
        {proposal.secrets.length > 0 && (
          <details className="folded">
            <summary>{SECRETS.view}</summary>
            <p className="mono s12 anywhere">{proposal.secrets.map(({ name }) => name).join(', ')}</p>
          </details>
        )}
      </div>
    </section>
  );
}

/** The example that a system adopts: what becomes of its runbooks, and its parameters. */
function TemplateCard({ proposal: { template }, settings, edit }: FormProps) {
  if (template === undefined) return null;
  const { template_values: answers } = settings;
  return (
    <Card title={TEMPLATE.title(template.title)}>
      <div className="body stack loose">
        {template.problem !== null && <Notice tone="amber">{template.problem}</Notice>}
        <div className="stack tight">
          {[...template.runbooks, ...(template.assumptions ?? [])].map((line) => (
            <p key={line} className="s13 t2 anywhere">
              {line}
            </p>
          ))}
        </div>
        {template.values.map((value) => (
          <TextField
            key={value.name}
            label={TEMPLATE.value(value)}
            mono
            required={!value.is_optional}
            suggestions={value.found}
            value={templateValueOf(value, answers)}
            onChange={(text) => edit({ ...settings, template_values: { ...answers, [value.name]: text } })}
          />
        ))}
      </div>
    </Card>
  );
}
