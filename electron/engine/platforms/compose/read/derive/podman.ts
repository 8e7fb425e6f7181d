/**
 * Podman's `inspect` mixes its defaults with what was asked for, and omits some options. podman-compose also ignores
 * many fields. So the command that created a container decides what is carried and what is lost.
 */
import { entriesAt, textAt } from '../../../../base/files/foreign-yaml.ts';
import { type Container, isSameImageName } from '../inspect.ts';
import { type Fields, textsAt } from './settings.ts';

/** These fields are carried if one of their options was given. */
const OPTIONS: Readonly<Record<string, string>> = {
  user: '-u --user',
  working_dir: '-w --workdir',
  hostname: '-h --hostname',
  labels: '-l --label --label-file',
  ports: '-p --publish',
  tty: '-t --tty',
  stdin_open: '-i --interactive',
  restart: '--restart',
  init: '--init',
  privileged: '--privileged',
  read_only: '--read-only',
  cap_add: '--cap-add',
  cap_drop: '--cap-drop',
  security_opt: '--security-opt',
  devices: '--device',
  extra_hosts: '--add-host',
  dns: '--dns',
  tmpfs: '--tmpfs',
  shm_size: '--shm-size',
  mem_limit: '-m --memory',
  cpus: '--cpus',
};
const ALWAYS = 'image container_name scale depends_on entrypoint command volumes networks network_mode'.split(' ');
/** The options behind those fields and the environment, and options without a lasting effect. */
const ALWAYS_KNOWN =
  '--name --requires --entrypoint -v --volume --mount --net --network --network-alias -e --env --env-file -d --detach --replace --pull -q --quiet';
const KNOWN = new Set([ALWAYS_KNOWN, ...Object.values(OPTIONS)].join(' ').split(' '));
const SET_BY_PODMAN = /^(?:container|HOSTNAME|HOME|TERM)$/u;

export function reduceForPodman(fields: Fields, { Config, inspected }: Container): { fields: Fields; lost: string[] } {
  const command = textsAt(inspected, 'Config', 'CreateCommand');
  // The container may be named like its image, so the last match counts.
  const end = command.findLastIndex((word) => isSameImageName(word, Config.Image));
  const start = command.findIndex((word) => word === 'run' || word === 'create');
  const args = command.slice(start + 1, end < 0 ? undefined : end);
  const given = args.flatMap(optionsIn);
  const isCarried = ([field]: [string, unknown]): boolean =>
    ALWAYS.includes(field) || (OPTIONS[field] ?? '').split(' ').some((option) => given.includes(option));
  const variables = entriesAt(fields, 'environment').filter(
    ([name]) => !SET_BY_PODMAN.test(name) || args.some((word) => word.replace(/^--env=/u, '').startsWith(`${name}=`)),
  );
  // podman-compose puts the container that it creates in a rebuild into a pod.
  const isImplied = (option: string): boolean => option === '--pod' && 'io.podman.compose.project' in Config.Labels;
  const lost = start < 0 ? ['CreateCommand'] : given.filter((option) => !KNOWN.has(option) && !isImplied(option));
  // Podman 4 joins the words of an entrypoint, which cannot be undone.
  if ('entrypoint' in fields && textAt(inspected, 'Config', 'Entrypoint')?.includes(' ') === true)
    lost.push('--entrypoint');
  return {
    fields: {
      ...Object.fromEntries(Object.entries(fields).filter(isCarried)),
      environment: Object.fromEntries(variables),
    },
    lost,
  };
}

/** Never returns a value, which could be a secret. */
function optionsIn(word: string): string[] {
  const [, long, letters = ''] = /^(?:(--[a-z][a-z0-9-]*)(?:=|$)|-([ditq]*[a-zA-Z]))/u.exec(word) ?? [];
  return long === undefined ? letters.split('').map((letter) => `-${letter}`) : [long];
}
