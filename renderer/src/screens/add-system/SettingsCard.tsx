import {
  type AddSettings,
  describeCertificate,
  describeTls,
  WITHOUT_MASTER_KEY,
  describeWithoutSandbox,
} from '../../../../electron/contract/add-system.ts';
import { SYSTEM_QUESTIONS } from '../../../../electron/contract/system-answers.ts';
import { Card } from '../../components/Card.tsx';
import { DependsOnField } from '../../components/DependsOnField.tsx';
import { CheckField, memberOf, SelectField, TextField } from '../../components/Fields.tsx';
import { useSandboxContexts } from './use-sandbox-contexts.ts';
import type { FormProps } from './form-props.ts';
import { SETTINGS } from './texts.ts';
import { HealthCheckFields, type TokenField } from './HealthCheckFields.tsx';
import { isSameCheck } from '../../../../electron/contract/check-settings.ts';
import { useState } from 'react';

const OPEN = 'open';
const NONE = 'none';
const SECRET = 'secret ';

type Props = FormProps & { kubeconfig: string };

export function SettingsCard({ proposal, settings, edit, kubeconfig, token }: Props & { token: TokenField }) {
  const { certificates, change, settings: proposed } = proposal;
  const field = (name: 'name' | 'into' | 'no_tls' | 'rto' | 'rpo') => ({
    value: settings[name],
    onChange: (value: string) => edit({ ...settings, [name]: value }),
  });
  const tls = describeTls(proposal);
  return (
    <Card title={SETTINGS.title}>
      <div className="body stack loose">
        {change === 'new' && <TextField label={SETTINGS.name} required {...field('name')} />}
        <MasterKeyFields
          secrets={proposal.secrets.map(({ name }) => name)}
          best={change === 'new' ? proposed.master_key : null}
          value={settings.master_key}
          onChange={(master_key) => edit({ ...settings, master_key })}
        />
        {tls !== null || settings.no_tls !== '' ? (
          <TextField label={SETTINGS.noTls} hint={tls ?? undefined} {...field('no_tls')} />
        ) : (
          <div className="field">
            <span className="label">{SETTINGS.tls}</span>
            {[...new Set(certificates.map(describeCertificate))].map((line) => (
              <p key={line} className="s13 anywhere">
                {line}
              </p>
            ))}
          </div>
        )}
        <HealthCheckFields
          kinds={proposal.check_kinds}
          databases={proposal.sql_databases.map((id) => ({ value: id, label: id }))}
          note={isSameCheck(settings, proposed) ? proposal.health_note : undefined}
          value={settings}
          onChange={(changed) => edit({ ...settings, ...changed, accepts_unverified_text: false })}
          token={token}
        />
        <ClientCheckFields proposal={proposal} settings={settings} edit={edit} />
        <div className="field">
          <div className="pair">
            <TextField label={SYSTEM_QUESTIONS.rto.label} {...field('rto')} />
            <TextField label={SYSTEM_QUESTIONS.rpo.label} {...field('rpo')} />
          </div>
          <span className="s12 t3">{SETTINGS.objectives}</span>
        </div>
        <DependsOnField
          options={[...proposal.other_systems, ...proposed.depends_on]}
          value={settings.depends_on}
          onChange={(depends_on) => edit({ ...settings, depends_on })}
        />
        {proposal.source === 'kubernetes' && (
          <SandboxFields
            production={proposal.host}
            without={describeWithoutSandbox(proposal, settings)}
            value={settings}
            onChange={(changed) => edit({ ...settings, ...changed })}
            kubeconfig={kubeconfig}
          />
        )}
        {proposal.source === 'kubernetes' && <ImagesField settings={settings} edit={edit} />}
        {change === 'new' && <TextField label={SETTINGS.into} mono {...field('into')} />}
      </div>
    </Card>
  );
}

function ClientCheckFields({ proposal: { client_checks: titles = [] }, settings, edit }: FormProps) {
  const selected = titles.filter((title) => settings.without_checks?.includes(title) !== true);
  const select = (kept: string[]): void =>
    edit({ ...settings, without_checks: titles.filter((title) => !kept.includes(title)) });
  if (titles.length === 0) return null;
  return (
    <div className="field anywhere" role="group" aria-label={SETTINGS.clientChecks}>
      <span className="label">{SETTINGS.clientChecks}</span>
      {titles.map((title) => (
        <CheckField key={title} label={title} {...memberOf(selected, title, select)} />
      ))}
      <span className="s12 t3">{SETTINGS.clientChecksHint}</span>
    </div>
  );
}

/** The field keeps its own text, because the list has no trailing separator. */
function ImagesField({ settings, edit }: Pick<FormProps, 'settings' | 'edit'>) {
  const [text, setText] = useState((settings.images ?? []).join(', '));
  const change = (typed: string): void => {
    setText(typed);
    edit({ ...settings, images: typed.split(/[\s,]+/u).filter((name) => name !== '') });
  };
  return <TextField {...SETTINGS.images} mono value={text} onChange={change} />;
}

interface SandboxProps {
  kubeconfig: string;
  production: string | null;
  /** What it means to have no sandbox. */
  without: string;
  value: Pick<AddSettings, 'sandbox' | 'sandbox_registry'>;
  onChange(value: SandboxProps['value']): void;
}

export function SandboxFields({ kubeconfig, production, without, value, onChange }: SandboxProps) {
  const { sandbox, sandbox_registry: registry } = value;
  const contexts = useSandboxContexts(kubeconfig, production, sandbox);
  return (
    <>
      <SelectField
        label={SETTINGS.sandbox}
        options={[{ value: '', label: SETTINGS.noSandbox }, ...contexts]}
        hint={sandbox === '' ? without : SETTINGS.sandboxHint}
        value={sandbox}
        onChange={(name) => onChange({ sandbox: name, sandbox_registry: name && registry })}
      />
      {sandbox !== '' && (
        <TextField
          {...SETTINGS.registry}
          mono
          value={registry}
          onChange={(text) => onChange({ sandbox, sandbox_registry: text.trim() })}
        />
      )}
    </>
  );
}

interface KeyProps {
  secrets: readonly string[];
  /** The one that the scan proposes. */
  best?: AddSettings['master_key'];
  value: AddSettings['master_key'];
  onChange(value: AddSettings['master_key']): void;
}

export function MasterKeyFields({ secrets, best, value: key, onChange: set }: KeyProps) {
  const options = [
    { value: OPEN, label: SETTINGS.keyOptions.open },
    ...secrets.map((name) => ({ value: `${SECRET}${name}`, label: name })),
    { value: NONE, label: SETTINGS.keyOptions.none },
  ];
  const isBest = key !== null && 'secret' in key && JSON.stringify(key) === JSON.stringify(best);
  const hint = isBest ? SETTINGS.keyHint : undefined;
  return (
    <>
      <SelectField
        label={SETTINGS.key}
        hint={key === null ? WITHOUT_MASTER_KEY : hint}
        options={options}
        value={key === null ? OPEN : 'none' in key ? NONE : `${SECRET}${key.secret}`}
        onChange={(value) =>
          set(value === OPEN ? null : value === NONE ? { none: '' } : { secret: value.slice(SECRET.length) })
        }
      />
      {key !== null && 'none' in key && (
        <TextField label={SETTINGS.keyReason} required value={key.none} onChange={(none) => set({ none })} />
      )}
    </>
  );
}
