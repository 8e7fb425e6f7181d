/** Lint rules for kubectl, velero and containers. */
import semver from 'semver';
import { programBaseName } from '../../../base/shell/placed-command.ts';
import { kubectlVerb, kubectlOperands } from '../commands.ts';
import { type ProgramUse, type CommandRule, hasOption, hasWait, optionValue, positionalArguments } from './subject.ts';

export const ttyFlag: CommandRule = ({ subject, command, used }) => {
  const verb = positionalArguments(command.args)[0];
  const container =
    ['kubectl', 'oc', 'docker', 'podman', 'nerdctl'].includes(command.program) &&
    command.args.some((arg) => arg === 'exec' || arg === 'run' || arg === 'attach' || arg === 'debug');
  const block = subject.step?.block;
  if (!container || verb === undefined || (block?.kind === 'run' && block.tty === true && used.use === 'run'))
    return null;
  const inner = used.commands.find(({ inside }) => inside.length > command.inside.length)?.index ?? used.argv.length;
  const own = used.argv.slice(command.index + 1, inner);
  const flag = own.find((arg) => /^-(?:it|ti|t)$/u.test(arg) || arg === '--tty' || arg === '--tty=true');
  return flag === undefined
    ? null
    : {
        message: `${flag} requires a terminal, but this step does not have one.`,
        fix: 'Use only -i (if the command reads stdin), or set tty: true on the step.',
      };
};

export const veleroWait: CommandRule = ({ subject, command }) => {
  const [noun, verb] = positionalArguments(command.args);
  const creates =
    command.program === 'velero' &&
    ((noun === 'restore' && verb === 'create') || (noun === 'create' && verb === 'restore'));
  const onlyPrints =
    hasOption(command.args, '-o', '--output') || command.args.some((arg) => /^(?:-h|--help)$/u.test(arg));
  return !creates ||
    onlyPrints ||
    command.args.some((arg) => /^(?:-w|--wait(?:=true)?)$/u.test(arg)) ||
    hasWait(subject)
    ? null
    : {
        message: 'velero restore create returns before the restore has finished.',
        fix: "Add --wait, or a wait_until that polls the restore's status.phase.",
      };
};

export const veleroFromBackup: CommandRule = ({ command }) => {
  const name = command.program === 'velero' ? optionValue(command.args, '--from-backup') : undefined;
  const isRule =
    name !== undefined &&
    (/\$\(|`|[*<>%]|YYYY/u.test(name) ||
      (/(?:^|[^a-z])(?:latest|newest|last|date|today|yesterday)(?:[^a-z]|$)/iu.test(name) &&
        !/\d{8}|\d{4}-\d{2}-\d{2}/u.test(name)));
  return !isRule
    ? null
    : {
        message: `"${name}" is a pattern or placeholder, not a backup name. Scheduled backups are named SCHEDULE-TIMESTAMP.`,
        fix: 'Use --from-schedule, or list the backups and capture the name.',
      };
};

export const kubectlRunOverrides: CommandRule = ({ command }) => {
  if (command.program !== 'kubectl' || !command.args.includes('run')) return null;
  const end = command.args.indexOf('--');
  const own = end < 0 ? command.args : command.args.slice(0, end);
  const value = optionValue(own, '--overrides');
  const lost = own.some((arg) => /^(?:--env(?:=|$)|-(?:i|t|it|ti)$|--stdin|--tty)/u.test(arg));
  return value !== undefined && value.includes('containers') && lost
    ? {
        message: '--overrides with containers replaces the entire container spec, so --env, -i and -t are ignored.',
        fix: 'Set the environment, stdin and tty in the override, or apply a manifest.',
      }
    : null;
};

export const movingTag: CommandRule = ({ command }) => {
  const { program, args } = command;
  const builds =
    ['docker', 'podman', 'nerdctl', 'skopeo', 'buildah'].includes(program) &&
    args.some((arg) => ['build', 'push', 'pull', 'run', 'copy'].includes(arg));
  const sets = program === 'kubectl' && kubectlOperands(args).slice(0, 2).join(' ') === 'set image';
  if (!builds && !sets) return null;
  const tag =
    args.find((arg) => /:latest\b/u.test(arg)) ??
    (sets ? args.find((arg) => /^(?!-)[\w.*-]+=[^@:]+$/u.test(arg)) : undefined);
  if (tag !== undefined)
    return {
      message: `The tag ${tag} can point to a different image at any time, and reapplying the same tag has no effect.`,
      fix: 'Pin the image by digest: …@sha256:….',
    };
  const pushed = args.includes('push') ? positionalArguments(args).at(-1) : undefined;
  return pushed === undefined || /^[^/]+[.:][^/]*\/|^localhost\/|\{\{/u.test(pushed)
    ? null
    : {
        message: `${pushed} does not specify a registry, so it is pushed to the default public registry.`,
        fix: 'Prefix the image name with the registry.',
      };
};

export const followWithoutTimeout: CommandRule = ({ subject, command }) => {
  const follows =
    (command.program === 'kubectl' && kubectlVerb(command.args) === 'logs') ||
    ['tail', 'journalctl', 'docker', 'podman', 'stern'].includes(command.program);
  const isContainer = ['docker', 'podman'].includes(command.program);
  const own = isContainer ? command.args.slice(command.args.indexOf('logs')) : command.args; // In `compose -f FILE logs`, -f is the file option.
  const flag =
    own.some((arg) => /^(?:-[a-zA-Z]*f|-F|--follow(?:=true)?)$/u.test(arg)) &&
    (!isContainer || command.args.includes('logs'));
  return follows && flag && subject.step?.block.timeout === undefined
    ? {
        message: 'This command follows a log and never exits.',
        fix: 'Use --since or --tail instead of following the log, or set a timeout on the step.',
      }
    : null;
};

export const rolloutUndoRevision: CommandRule = ({ command }) =>
  command.program === 'kubectl' &&
  kubectlOperands(command.args).slice(0, 2).join(' ') === 'rollout undo' &&
  !hasOption(command.args, '--to-revision') &&
  !command.args.some((arg) => /^(?:--dry-run(?:=(?:client|server))?|--help|-h)$/u.test(arg))
    ? {
        message: 'rollout undo reverts to the previous revision, which may also be faulty.',
        fix: 'Find the last known good revision and add --to-revision.',
      }
    : null;

/** Returns true if a tool check requires a kubectl version newer than `old`. */
function hasNewerKubectl({ draft }: ProgramUse['subject'], old: string): boolean {
  return [...draft.checks.keys()].some(
    ({ block }) =>
      block.kind === 'tool' &&
      programBaseName(block.tool) === 'kubectl' &&
      semver.validRange(block.version ?? '*') !== null &&
      !semver.satisfies(old, block.version ?? '*'),
  );
}

export const rolloutRestartSelector: CommandRule = ({ subject, command }) =>
  command.program === 'kubectl' &&
  !hasNewerKubectl(subject, '1.20.0') &&
  kubectlOperands(command.args).slice(0, 2).join(' ') === 'rollout restart' &&
  hasOption(command.args, '--selector', '-l')
    ? {
        message: 'rollout restart --selector is not supported by kubectl 1.20.',
        fix: 'List the deployments by name, or pin the kubectl version with a tool check.',
      }
    : null;

const CLUSTER_WIDE =
  /^(?:ns|namespaces?|no|nodes?|pv|persistentvolumes?|sc|crds?|customresourcedefinitions?|cs|componentstatus(?:es)?|cluster[a-z]+|csr|certificatesigningrequests?|apiservices?|[a-z]+class(?:es)?|volumesnapshotcontents?|volumeattachments?|csinodes?|csidrivers?|flowschemas?|prioritylevelconfigurations?|[a-z]+webhookconfigurations?)(?:\/|$|\.)/u;

/** Excludes verbs that take manifests, which specify their own namespace, and plugins, which have their own rules. */
const IN_NAMESPACE: ReadonlySet<string> = new Set([
  'get',
  'describe',
  'logs',
  'exec',
  'attach',
  'debug',
  'cp',
  'port-forward',
  'run',
  'expose',
  'delete',
  'scale',
  'autoscale',
  'rollout',
  'set',
  'patch',
  'edit',
  'label',
  'annotate',
  'wait',
  'top',
  'events',
]);

export const kubectlNamespace: CommandRule = ({ command }) => {
  if (command.program !== 'kubectl') return null;
  const [verb = '', ...operands] = kubectlOperands(command.args);
  const end = command.args.indexOf('--');
  const own = end < 0 ? command.args : command.args.slice(0, end);
  if (
    !IN_NAMESPACE.has(verb) ||
    own.some((arg) => /^(?:-n|--namespace|-A|--all-namespaces|--raw)(?:=|$)/u.test(arg) || /^-n\S/u.test(arg)) ||
    hasOption(own, '-f', '--filename', '-k')
  )
    return null;
  if (operands.some((word) => CLUSTER_WIDE.test(word))) return null;
  if (verb === 'cp' && operands.some((word) => /^[^/:]+\/[^:]+:/u.test(word))) return null; // NAMESPACE/POD:PATH
  return {
    message: `kubectl ${verb} uses the namespace of the current context, which may not be the intended one.`,
    fix: 'Specify the namespace with -n.',
  };
};
