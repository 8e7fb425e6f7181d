/** Turns the fields of a page, a protocol or a zone into a check from a client. */
import type { NewCheck } from '../../../../../../electron/contract/check-edits.ts';
import { urlProblem } from '../../../../../../electron/contract/check-settings.ts';
import {
  PageCheck,
  type Protocol,
  ProtocolCheck,
  ZoneCheck,
} from '../../../../../../electron/contract/health-checks.ts';
import { NEW_CHECK } from '../texts.ts';

export type ClientKind = 'client-page' | 'protocol' | 'dns';

export interface ClientFields {
  url: string;
  status: string;
  contains: string;
  protocol: Protocol;
  port: string;
  zone: string;
  refused: boolean;
}

export const NO_CLIENT_FIELDS: ClientFields = {
  url: '',
  status: '',
  contains: '',
  protocol: 'smtp',
  port: '',
  zone: '',
  refused: false,
};

const toNumber = (text: string): number | undefined => (text.trim() === '' ? undefined : Number(text));

/** Returns the check, or what is missing. */
export function toClientCheck(
  kind: ClientKind,
  fields: ClientFields,
  common: { name: string | undefined; safe: boolean },
): Extract<NewCheck, { client: object }>['client'] | string {
  const refused = fields.refused || undefined;
  switch (kind) {
    case 'client-page': {
      const page = fields.url.trim();
      const expected = refused ? {} : { status: toNumber(fields.status), contains: fields.contains || undefined };
      const check = PageCheck.safeParse({ page, ...expected, refused, ...common }).data;
      return urlProblem(page) ?? check ?? NEW_CHECK.needStatus;
    }
    case 'protocol': {
      const check = { protocol: fields.protocol, port: toNumber(fields.port), refused, ...common };
      return ProtocolCheck.safeParse(check).data ?? NEW_CHECK.needPort;
    }
    case 'dns':
      return ZoneCheck.safeParse({ dns: fields.zone.trim(), ...common }).data ?? NEW_CHECK.needZone;
  }
}
