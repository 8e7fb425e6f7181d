import { mapStrings } from '../../base/platform/map-strings.ts';

/** Fields that contain codes. Redacting a short secret inside one of them would change the verdict. */
const CODES = new Set(['state', 'outcome', 'fault', 'reason', 'level', 'wanted']);

export const mapTexts = <T>(value: T, change: (text: string) => string): T =>
  mapStrings(value, (text, field) => (CODES.has(field) ? text : change(text)));
