import { EngineError } from '../../contract/errors.ts';
import type { ExitStatus } from '../../contract/exit-codes.ts';
import { CliCommand } from '../cli-command.ts';
import { isForSeveral } from '../recover/read-request.ts';
import { withRunOptions } from '../run-options.ts';
import type { Session } from '../session.ts';
import { rehearseSeveral } from '../rehearse-together.ts';
import { type ExerciseOptions, startExercise, refuseLiveOptions } from '../start-exercise.ts';

export function rehearseCommand(): CliCommand {
  return withRunOptions(new CliCommand('rehearse'), 'rehearsal')
    .description('rehearse a recovery in a sandbox, and measure the recovery time')
    .argument('[system...]', 'system names, runbook IDs or runbook paths; their dependencies are started too')
    .option('--all', 'rehearse all your systems together, in dependency order')
    .option('--keep', 'then open the rebuilt site, and keep it running until you close it')
    .option('--sandbox <server>', 'rehearse on ssh://USER@HOST instead of this laptop, from now on')
    .repeatableOption('--accept-host-key <fingerprint>', 'trust this host key of the sandbox server')
    .example('blackstart rehearse shop')
    .example('blackstart rehearse --all')
    .handle((session, names: string[], options: ExerciseOptions) => rehearse(session, names, options));
}

function rehearse(session: Session, names: readonly string[], options: ExerciseOptions): Promise<ExitStatus> {
  const [only] = names;
  if (only !== undefined && !isForSeveral(names, options)) return startExercise(session, only, 'rehearsal', options);
  refuseLiveOptions(options);
  const { keep, time, snapshot, incident, simulateDown } = options;
  const ofOne = {
    '--keep': keep,
    '--time': time,
    '--snapshot': snapshot,
    '--incident': incident,
    '--simulate-down': simulateDown,
  };
  const [option] = Object.entries(ofOne).find(([, value]) => value !== undefined) ?? [];
  if (option !== undefined)
    throw new EngineError('usage', `${option} is only for one system.`, {
      hint: `Name one system, or remove ${option}.`,
    });
  return rehearseSeveral(session, names, options);
}
