/** Lint rules for aws and terraform, and for list commands whose exit code does not reflect the result. */
import { kubectlVerb, kubectlOperands } from '../commands.ts';
import {
  type CommandRule,
  hasOption,
  isInnermost,
  hasOutputAssertion,
  optionValue,
  positionalArguments,
} from './subject.ts';

export const s3Glob: CommandRule = ({ command }) => {
  if (command.program !== 'aws' || !command.args.includes('s3')) return null;
  const url = command.args.find((arg) => arg.startsWith('s3://') && /[*?]/u.test(arg));
  return url === undefined
    ? null
    : {
        message: `S3 does not expand wildcards, so ${url} will not be found.`,
        fix: 'List the objects, sort them by LastModified, capture the latest key, then copy that object.',
      };
};

export const rdsEngine: CommandRule = ({ command }) =>
  command.program === 'aws' &&
  command.args.includes('restore-db-cluster-from-snapshot') &&
  !command.args.includes('help') &&
  !hasOption(command.args, '--engine', '--cli-input-json', '--cli-input-yaml', '--generate-cli-skeleton')
    ? {
        message: 'restore-db-cluster-from-snapshot requires --engine.',
        fix: 'Add --engine, for example --engine aurora-postgresql. The cluster also needs an instance before it can accept connections.',
      }
    : null;

export const terraformPlan: CommandRule = ({ command }) => {
  if (
    !['terraform', 'tofu'].includes(command.program) ||
    positionalArguments(command.args)[0] !== 'apply' ||
    command.args.some((arg) => /^--?(?:destroy|refresh-only)$/u.test(arg))
  )
    return null;
  if (positionalArguments(command.args).length > 1) return null;
  return {
    message: 'terraform apply without a plan file either applies unreviewed changes or fails because it cannot prompt.',
    fix: 'Run terraform plan -out=FILE, have the plan approved, then run terraform apply FILE.',
  };
};

export const awsUnsorted: CommandRule = ({ command }) => {
  const query = command.program === 'aws' ? optionValue(command.args, '--query') : undefined;
  const one =
    command.args.some((arg) => /^--(?:[a-z-]*(?:identifier|id|name|arn)s?|services|tasks)(?:=|$)/u.test(arg)) &&
    !command.args.some((arg) => /^(?:describe|list)-.*(?:snapshots|backups|versions|events)$/u.test(arg));
  return query !== undefined && !one && /\[-1\]|\[0\]/u.test(query) && !query.includes('sort_by')
    ? {
        message: 'AWS does not guarantee the order of results, so the last item may not be the latest.',
        fix: 'Sort in the query: sort_by(…, &Time)[-1].…',
      }
    : null;
};

/** Returns true for a count or a list query, neither of which prints None when nothing matches. */
function alwaysAnswers(query: string): boolean {
  return /^length\(/u.test(query) || (/\[(?:\*|\?[^\]]*)?\]/u.test(query) && !/\[-?\d+\]/u.test(query));
}

export const awsNone: CommandRule = ({ subject, command, used }) => {
  const block = subject.step?.block;
  if (
    command.program !== 'aws' ||
    used.use !== 'run' ||
    block?.capture === undefined ||
    !hasOption(command.args, '--query') ||
    optionValue(command.args, '--output') !== 'text' ||
    alwaysAnswers(optionValue(command.args, '--query') ?? '') ||
    Object.values(block.capture).every(({ type }) => type !== 'string') // "None" already fails a number or time capture.
  )
    return null;
  const guarded = (block.verify ?? []).some(
    (item) =>
      'stdout' in item &&
      (item.stdout.not_matches?.includes('None') === true ||
        item.stdout.matches !== undefined ||
        item.stdout.contains !== undefined ||
        item.stdout.equals !== undefined),
  );
  return guarded
    ? null
    : {
        message: 'If nothing matches, aws prints None and exits with 0, so None is captured as the value.',
        fix: "Add verify: [{stdout: {not_matches: '^None$'}}].",
      };
};

/**
 * Returns true for a single named object, where kubectl fails if it is missing. Excludes workloads and field selection,
 * because an unhealthy workload or a missing field still exits with 0.
 */
function namesOneObject(args: readonly string[]): boolean {
  if (!/^(?:|yaml|json|name|wide)$/u.test(optionValue(args, '-o', '--output') ?? '')) return false;
  const [, kind = '', name] = kubectlOperands(
    args.filter((_, at) => !/^(?:-[ol]|--output|--selector|--field-selector|--sort-by)$/u.test(args[at - 1] ?? '')),
  );
  return (
    (name !== undefined || kind.includes('/')) &&
    !/^(?:po|pods?|deploy|deployments?|sts|statefulsets?|ds|daemonsets?|rs|replicasets?|jobs?|no|nodes?|pvc|persistentvolumeclaims?)(?:\/|$|\.)/u.test(
      kind,
    )
  );
}

export const listingUnasserted: CommandRule = (found) => {
  const { subject, command, used } = found;
  if (
    subject.step === null ||
    subject.step.block.kind !== 'run' ||
    used.use !== 'run' ||
    !isInnermost(found) ||
    hasOutputAssertion(subject)
  )
    return null;
  const verb = command.program === 'kubectl' ? kubectlVerb(command.args) : (positionalArguments(command.args)[1] ?? '');
  const lists =
    command.program === 'ls' ||
    (command.program === 'kubectl' && /^(?:get|describe|top)$/u.test(verb) && !namesOneObject(command.args)) ||
    (command.program === 'aws' &&
      /^(?:describe|list)-|^get-(?:metric|resources|parameters|log-events|findings|object-lock|bucket-versioning)/u.test(
        verb,
      )) ||
    (command.program === 'velero' && /^(?:get|describe)$/u.test(verb));
  return lists
    ? {
        message: 'This command exits with 0 even if the list is empty or shows failures.',
        fix: 'Add verify with the expected output, or capture the value that a later step needs.',
      }
    : null;
};

export const objectLockUnasserted: CommandRule = ({ subject, command, used }) => {
  if (
    command.program !== 'aws' ||
    !command.args.includes('get-object-lock-configuration') ||
    used.use === 'verify' ||
    used.use === 'poll'
  )
    return null;
  const block = subject.step?.block ?? subject.check;
  const asserted =
    block !== undefined &&
    block !== null &&
    'verify' in block &&
    (block.verify ?? []).some((item) => 'json' in item || 'stdout' in item);
  return asserted
    ? null
    : {
        message: 'This command exits with 0 even if there is no default retention.',
        fix: 'Assert the retention mode and days, or use a check of kind s3-object with lock.',
      };
};

export const rdsStatusInfos: CommandRule = ({ command }) =>
  command.program === 'aws' && (optionValue(command.args, '--query') ?? '').includes('StatusInfos')
    ? {
        message: 'StatusInfos shows the replication state, not the lag, and is null for most instances.',
        fix: 'Query the database (pg_stat_replication, aurora_replica_status) or the replica lag metric.',
      }
    : null;

/** One region per AWS partition. */
const ROUTE53_REGIONS: ReadonlySet<string> = new Set(['us-east-1', 'us-gov-west-1', 'cn-northwest-1']);

/** Without a custom endpoint, the AWS CLI selects the Route 53 region automatically. */
export const route53Region: CommandRule = ({ subject, command: { program, args } }) => {
  if (program !== 'aws' || !args.includes('route53')) return null;
  const params = subject.draft.runbook.front.params ?? {};
  const valueOf = (option: string): string =>
    (optionValue(args, option) ?? '').replace(/\{\{(\w+)[|a-z]*\}\}/gu, (whole, name: string) =>
      String(params[name]?.default ?? whole),
    );
  return valueOf('--endpoint-url') === '' || ROUTE53_REGIONS.has(valueOf('--region'))
    ? null
    : {
        message:
          'With --endpoint-url, aws signs requests for your default region, but Route 53 only accepts us-east-1.',
        fix: 'Add --region=us-east-1, or run the step on an aws target.',
      };
};
