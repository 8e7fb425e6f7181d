/** What stands against data that can still be restored. The texts are sentences without a trailing full stop. */
import { toSentence } from '../../../contract/wording.ts';

export interface Caveats {
  /** A suspicion, or a flaw that costs no data. The backup is still verified. */
  warning?: string | undefined;
  /**
   * Data that is known to be missing or changed. The backup fails with the fault `incomplete`, but a restore still
   * delivers what it has.
   */
  loss?: string | undefined;
}

export const asWarning = (warning: string): Caveats => ({ warning });
export const asLoss = (loss: string): Caveats => ({ loss });

export function joinCaveats(all: readonly Caveats[]): Caveats {
  const warnings = all.flatMap(({ warning }) => warning ?? []);
  const losses = all.flatMap(({ loss }) => loss ?? []);
  return {
    ...(warnings.length > 0 && { warning: joinSentences(warnings) }),
    ...(losses.length > 0 && { loss: joinSentences(losses) }),
  };
}

export const prefixCaveats = (prefix: string, { warning, loss }: Caveats): Caveats => ({
  warning: warning && `${prefix}: ${warning}`,
  loss: loss && `${prefix}: ${loss}`,
});

const joinSentences = (texts: readonly string[]): string =>
  texts.map((text, index) => (index < texts.length - 1 ? toSentence(text) : text)).join(' ');
