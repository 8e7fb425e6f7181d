/** The warning that this laptop's clock may be wrong. */
import { Notice } from './StatusLabels.tsx';

export function WrongClock({ warning }: { warning: string | undefined }) {
  return warning === undefined ? null : <Notice tone="amber">{warning}</Notice>;
}
