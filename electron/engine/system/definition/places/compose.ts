/** Target type for a Compose project, identified by its folder. */
import type { PlaceOf } from '../../../../contract/system.ts';
import type { PlaceBehaviour } from './place-kind.ts';

export function composeProgram({ engine }: PlaceOf<'compose'>): string[] {
  return engine === 'podman' ? ['podman-compose'] : ['docker', 'compose'];
}

export function composeProject(place: PlaceOf<'compose'>): PlaceBehaviour {
  const program = composeProgram(place);
  const takes = (argv: readonly string[]): boolean => program.every((word, index) => argv[index] === word);
  return {
    title: `the Compose project in ${place.compose}`,
    fields: { path: place.compose },
    takes,
    enter: (command) => ({ ...command, cwd: command.cwd ?? place.compose }),
    test: { run: [...program, 'config', '--services'], verify: [{ stdout: { matches: '\\S' } }] },
  };
}
