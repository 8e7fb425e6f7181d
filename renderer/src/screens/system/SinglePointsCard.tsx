/** One list of what a recovery of the system could lose in a single event, worst first. */
import type { PaperWarning } from '../../../../electron/contract/paper-alone.ts';
import { SINGLE_POINTS, type SinglePoint } from '../../../../electron/contract/single-points.ts';
import { Card } from '../../components/Card.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { PAPER } from './texts.ts';

interface Props {
  points: readonly SinglePoint[];
  /** From the analysis of key shares and their custodians. */
  warnings: readonly PaperWarning[];
}

/** These already make a recovery impossible, so they come first. */
const isBlocking = ({ kind }: PaperWarning): boolean => kind === 'circle' || kind === 'out-of-reach';

export function SinglePointsCard({ points, warnings }: Props) {
  const others = warnings.filter(({ same_as }) => !points.some(({ code }) => code === same_as));
  const toItem = ({ words, kind }: PaperWarning) => ({ text: words, fix: PAPER.fixes[kind] });
  const items = [
    ...others.filter(isBlocking).map(toItem),
    ...points,
    ...others.filter((one) => !isBlocking(one)).map(toItem),
  ];
  if (items.length === 0) return null;
  return (
    <Card title={SINGLE_POINTS} className="single-points">
      <ul>
        {items.map(({ text, fix }) => (
          <li key={text}>
            <Glyph tone="amber" />
            <div>
              <p>{text}</p>
              {fix !== null && <p className="t2">{fix}</p>}
            </div>
          </li>
        ))}
      </ul>
    </Card>
  );
}
