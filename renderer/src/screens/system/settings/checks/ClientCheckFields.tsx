/** The fields of a page, a protocol or a DNS zone that is checked from a client. */
import { Protocol, PROTOCOLS } from '../../../../../../electron/contract/health-checks.ts';
import { CheckField, SelectField, TextField } from '../../../../components/Fields.tsx';
import type { useForm } from '../../../../components/FormDialog.tsx';
import { NEW_CHECK } from '../texts.ts';
import type { ClientFields, ClientKind } from './client-check.ts';

type Props = ReturnType<typeof useForm<ClientFields>> & { kind: ClientKind };

const PROTOCOL_OPTIONS = Protocol.options.map((value) => ({ value, label: PROTOCOLS[value].label }));

export function ClientCheckFields({ kind, form, field }: Props) {
  if (kind === 'dns') return <TextField {...NEW_CHECK.zone} mono {...field('zone')} />;
  return (
    <>
      {kind === 'protocol' ? (
        <div className="check-fields">
          <SelectField label={NEW_CHECK.protocol} options={PROTOCOL_OPTIONS} {...field('protocol')} />
          <TextField
            label={NEW_CHECK.port}
            placeholder={String(PROTOCOLS[form.protocol].ports[0])}
            {...field('port')}
          />
        </div>
      ) : (
        <TextField label={NEW_CHECK.url} mono {...field('url')} />
      )}
      <CheckField label={NEW_CHECK.refused} {...field('refused')} />
      {kind === 'client-page' && !form.refused && (
        <div className="check-fields">
          <TextField label={NEW_CHECK.status} placeholder="200" {...field('status')} />
          <TextField label={NEW_CHECK.contains} {...field('contains')} />
        </div>
      )}
    </>
  );
}
