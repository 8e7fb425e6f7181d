/** The health check of a system: a page, a query or a command. */
import { CheckKind, type CheckSettings } from '../../../../electron/contract/check-settings.ts';
import { PassphraseField, SelectField, TextField, type usePassphrase } from '../../components/Fields.tsx';
import { SETTINGS } from './texts.ts';
import { DEFAULT_TOKEN_HEADER } from '../../../../electron/contract/health-check-auth.ts';

export type TokenField = ReturnType<typeof usePassphrase>['field'];
type Auth = CheckSettings['auth'];

const NEW_AUTH: Readonly<Record<string, Auth>> = { header: { header: DEFAULT_TOKEN_HEADER }, user: { user: '' } };

interface DirectProps {
  databases: readonly { value: string; label: string }[];
  value: CheckSettings;
  onChange(changed: Partial<CheckSettings>): void;
  /** Null if this check cannot send one. */
  token: TokenField | null;
}

interface Props extends DirectProps {
  kinds: readonly CheckKind[];
  note: string | undefined;
}

export function HealthCheckFields({ kinds, note, ...fields }: Props) {
  return (
    <>
      <SelectField
        label={SETTINGS.check}
        hint={note}
        options={kinds.map((kind) => ({ value: kind, label: SETTINGS.checkKinds[kind] }))}
        value={fields.value.check}
        onChange={(kind) => fields.onChange({ check: CheckKind.parse(kind) })}
      />
      <DirectCheckFields {...fields} />
    </>
  );
}

export function DirectCheckFields({ databases, value: settings, onChange: change, token }: DirectProps) {
  const { check } = settings;
  const field = (name: 'url' | 'text' | 'query' | 'query_database' | 'command') => ({
    value: settings[name],
    onChange: (value: string) => change({ [name]: value }),
  });
  return (
    <>
      {check === 'page' && <TextField label={SETTINGS.url} mono {...field('url')} />}
      {check === 'page' && token !== null && (
        <AuthFields auth={settings.auth} onChange={(auth) => change({ auth })} token={token} />
      )}
      {check === 'query' && databases.length > 1 && (
        <SelectField
          label={SETTINGS.database}
          options={[{ value: '', label: SETTINGS.noDatabase }, ...databases]}
          {...field('query_database')}
        />
      )}
      {check === 'query' && <TextField {...SETTINGS.query} mono {...field('query')} />}
      {check === 'command' && <TextField {...SETTINGS.command} mono {...field('command')} />}
      {check !== 'none' && <TextField label={SETTINGS.text} hint={SETTINGS.textHint} {...field('text')} />}
    </>
  );
}

function AuthFields({ auth, onChange, token }: { auth: Auth; onChange(auth: Auth): void; token: TokenField }) {
  const [kind = 'none'] = Object.keys(auth ?? {});
  return (
    <>
      <SelectField
        label={SETTINGS.auth}
        options={SETTINGS.authKinds}
        value={kind}
        onChange={(selected) => onChange(NEW_AUTH[selected] ?? null)}
      />
      {auth !== null && 'header' in auth && (
        <TextField {...SETTINGS.header} mono value={auth.header} onChange={(header) => onChange({ header })} />
      )}
      {auth !== null && 'user' in auth && (
        <TextField label={SETTINGS.user} value={auth.user} onChange={(user) => onChange({ user })} />
      )}
      {auth !== null && <PassphraseField {...SETTINGS.token} {...token} />}
    </>
  );
}
