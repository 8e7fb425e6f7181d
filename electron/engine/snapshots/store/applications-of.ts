import { declaredImageOf, type Deployment } from '../../../contract/snapshot.ts';
import type { Application } from '../../applications/application.ts';
import { detectApplications } from '../../applications/detect.ts';
import type { OpenedSnapshot } from './source.ts';

/** Returns the described applications that production or a snapshot runs. */
export function applicationsOf({ workloads }: Deployment, { files, values }: OpenedSnapshot): Application[] {
  const images = workloads.map(declaredImageOf);
  const variables = Object.values(values.workloads).flatMap(({ environment }) => Object.keys(environment));
  const paths = files.map(({ path }) => path);
  return detectApplications(images, [...variables, ...Object.keys(values.secrets), ...paths]);
}
