/**
 * Identifies the commit in the kit's bundle, pushes the kit's image to a real registry, and has the node pull it by
 * digest.
 */
import { writeAnswers } from '../answers.ts';
import { kubectl } from '../kubernetes/cluster.ts';
import type { Rehearsal } from '../rehearsal.ts';
import { NAMESPACE } from '../veza/repository.ts';
import { endVeza, faults, putImageInKit, startVeza } from '../veza/veza.ts';
import { REGISTRY } from '../units/registry.ts';
import { sandbox } from '../veza/sandbox.ts';

export const rehearsal: Rehearsal = {
  runbook: 'veza-redeploy',
  units: ['cluster-dns', 'registry'],
  programs: { kubectl: 'real', git: 'real', skopeo: 'real' },
  async prepare(place) {
    putImageInKit(await startVeza(place));
    return {
      params: {},
      system: sandbox(place),
      answers: writeAnswers(place, { decisions: { 'choose-image': 'kit' } }),
    };
  },
  async check(place) {
    const image = kubectl(place, [
      '--namespace',
      NAMESPACE,
      'get',
      'pods',
      '--selector=app=veza-backend-api',
      '--output=jsonpath={.items[*].spec.containers[0].image}',
    ]);
    return [
      ...(await faults(place)),
      ...(image.startsWith(`${REGISTRY}/veza-backend-api@sha256:`) ? [] : [`the backend runs ${image}`]),
    ];
  },
  finish: endVeza,
};
