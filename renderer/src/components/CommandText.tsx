import { Fragment } from 'react';
import { commandLines, type CommandPiece } from '../command-line.ts';
import { CONTROLS } from './texts.ts';

const CLASS = { secret: 'mask', param: 'param' } as const;

function Pieces({ pieces }: { pieces: readonly CommandPiece[] }) {
  return pieces.map((piece, index) =>
    piece.kind === 'text' ? (
      <Fragment key={index}>{piece.text}</Fragment>
    ) : (
      <span key={index} className={CLASS[piece.kind]}>
        {piece.text}
      </span>
    ),
  );
}

/** Shows a command exactly as it runs, with each stage of a pipeline on its own line. */
export function CommandText({
  commands,
  label = CONTROLS.command,
}: {
  commands: readonly (readonly string[])[];
  label?: string;
}) {
  if (commands.length === 0) return null;
  return (
    <div className="cmd" role="group" aria-label={label} translate="no">
      {commands.map((argv, stage) => (
        <div key={stage}>
          <span className="p">{stage === 0 ? '$ ' : '  '}</span>
          {commandLines(argv).map((line, index) => (
            <Fragment key={index}>
              {index > 0 && '\n'}
              <Pieces pieces={line} />
            </Fragment>
          ))}
          {stage < commands.length - 1 && ' |'}
        </div>
      ))}
    </div>
  );
}
