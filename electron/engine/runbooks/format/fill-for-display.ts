/** Renders a template for display. Placeholders without a value are left unchanged. */
import { quoteValue } from '../../../contract/quoting.ts';
import { withColumnNames } from './table-rows.ts';
import { withoutEmptyAddress } from '../../base/shell/template.ts';

export interface DisplayVariables {
  values: Readonly<Record<string, string>>;
  /**
   * Set if no more values will arrive, as in a tabletop exercise. An unset variable is displayed as `‹name›`, with its
   * sample if it has one.
   */
  samples?: ReadonlyMap<string, string | null>;
}

export function fillForDisplay(text: string, names: DisplayVariables): string {
  return withoutEmptyAddress(withColumnNames(text), names.values).replace(
    /\{\{\{\{|\{\{([a-z][a-z0-9_.-]*)([|a-z]*)\}\}/gu,
    (_whole, name: string | undefined, marks: string) => {
      const value = name === undefined ? '{{' : names.values[name];
      if (value !== undefined) return quoteValue(value, name === undefined ? '' : marks);
      if (names.samples === undefined) return `{{${name ?? ''}}}`;
      const sample = names.samples.get(name ?? '') ?? null;
      return `‹${name ?? ''}${sample === null ? '' : `, e.g. ${sample}`}›`;
    },
  );
}
