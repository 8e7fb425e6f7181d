/** Target type for an AWS account and region. */
import type { TargetOf } from '../../../../contract/system.ts';
import { programOf, withOptions } from '../../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../../base/shell/target-behaviour.ts';

/** Global services reject requests that are signed for another region. */
const GLOBAL_SERVICES: ReadonlySet<string> = new Set([
  'route53',
  'route53domains',
  'iam',
  'cloudfront',
  'organizations',
]);
const GLOBAL_REGION = 'us-east-1';

export function awsRegion(place: TargetOf<'aws'>): TargetBehaviour {
  const { aws: region, account, profile, credentials, endpoint, endpoints = {} } = place;
  const takes = (argv: readonly string[]): boolean => programOf(argv) === 'aws';
  const keys = credentials === undefined ? {} : { AWS_SHARED_CREDENTIALS_FILE: credentials };
  return {
    title: account === undefined ? `AWS in ${region}` : `AWS account ${account} in ${region}`,
    fields: { region, account, endpoint },
    takes,
    enter(command) {
      // A laptop is not an EC2 instance, and querying the metadata service for credentials is slow to time out.
      const env = { ...keys, AWS_EC2_METADATA_DISABLED: 'true', ...command.env };
      if (!takes(command.argv)) {
        const chosen = profile === undefined ? {} : { AWS_PROFILE: profile };
        const elsewhere = endpoint === undefined ? {} : { AWS_ENDPOINT_URL: endpoint };
        return { ...command, env: { AWS_REGION: region, AWS_DEFAULT_REGION: region, ...chosen, ...elsewhere, ...env } };
      }
      const service = command.argv.slice(1).find((word) => !word.startsWith('-')) ?? '';
      const argv = withOptions(command.argv, [
        ['--region', GLOBAL_SERVICES.has(service) ? GLOBAL_REGION : region],
        ['--profile', profile],
        ['--endpoint-url', endpoints[service.replace(/^s3api$/u, 's3')] ?? endpoint],
      ]);
      return { ...command, argv, env };
    },
    test: {
      run: ['aws', 'sts', 'get-caller-identity', '--query=Account', '--output=text'],
      verify: [{ stdout: account === undefined ? { matches: '^\\d{12}$' } : { contains: account } }],
    },
  };
}
