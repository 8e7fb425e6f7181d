/** A proxy is found by its process, so one that is stopped during a refresh is only known from the snapshot before. */

import { createNeed, type Need, needsOf } from '../../../contract/links.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { portsOfProxy } from './closed-ports.ts';
import { mergeNeeds } from './merge-needs.ts';

const isConfirmed = ({ kind, found_by: foundBy }: Need): boolean => kind === 'proxy' && foundBy !== 'port';

export function withStoppedProxies(reading: Reading, earlier: Deployment | null): Reading {
  const { deployment, runningProxies: running } = reading;
  const { links, workloads } = deployment;
  if (earlier === null || links === undefined || running === undefined || links.needs.some(isConfirmed)) return reading;
  const ownPorts = workloads.flatMap(({ ports }) => ports.map(({ port }) => port));
  const stopped = needsOf(earlier)
    .filter((need) => isConfirmed(need) || need.is_stopped === true)
    .filter((need) => !running.includes(need.name) && !portsOfProxy(need).some((port) => ownPorts.includes(port)))
    .map((need) => createNeed({ ...need, found_by: 'port', routes: [], ports: portsOfProxy(need), is_stopped: true }));
  if (stopped.length === 0) return reading;
  const needs = mergeNeeds([...stopped, ...links.needs]);
  return { ...reading, deployment: { ...deployment, links: { ...links, needs } } };
}
