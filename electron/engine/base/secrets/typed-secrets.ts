/** Masks the secrets that only their form reveals, such as a password in a note. */
import { mapStrings } from '../platform/map-strings.ts';
import { findSecrets } from './find-secrets.ts';

/** The fields of commands and events that hold free text. Others hold ids, digests and signatures, which must not change. */
const TYPED_FIELD =
  /^(?:text|title|note|reason|what|why|how|purpose|kept_at|deviations|reached|whom|output|done|running|worries|acknowledged_unsigned|proceeded_not_ready|without_retest)$/u;
const MASK = /^‹[^›]*›?$/u;

export function maskFoundSecrets(text: string, kind: 'typed' | 'log' = 'typed'): string {
  let masked = text;
  for (const { start, end } of findSecrets(text, kind).toReversed())
    if (!MASK.test(text.slice(start, end))) masked = `${masked.slice(0, start)}‹secret›${masked.slice(end)}`;
  return masked;
}

/** @param maskKnown Masks the secrets that are in memory. */
export const maskTypedFields = <T>(data: T, maskKnown = (text: string) => text): T =>
  mapStrings(data, (text, field) => (TYPED_FIELD.test(field) ? maskFoundSecrets(maskKnown(text)) : text));

/** For a form whose fields are all typed. */
export const maskAllFields = <T>(form: T): T => mapStrings(form, (text) => maskFoundSecrets(text));
