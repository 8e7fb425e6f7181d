/** Installs the Kubernetes servers, kubectl and helm from conda-forge. `LAB_PATH` lists them first. */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  HELM_VERSION,
  installKubernetes,
  KUBERNETES_PROGRAMS,
  KUBERNETES_VERSION,
} from '../../support/kubernetes-programs.ts';
import { unitFolder } from '../place.ts';
import type { LabUnit } from '../unit.ts';

export const unit: LabUnit = {
  name: 'kube-programs',
  what: `Kubernetes ${KUBERNETES_VERSION} and Helm ${HELM_VERSION}, the programs`,
  fidelity: 'real',
  needs: [],
  missing: async () =>
    spawnSync('micromamba', ['--version']).status === 0
      ? null
      : 'Kubernetes and Helm come from conda-forge: install micromamba',
  async up(place) {
    await installKubernetes();
    unitFolder(place, unit.name);
  },
  async down(place) {
    rmSync(join(place.state, unit.name), { recursive: true, force: true });
  },
  status: async (place) => (existsSync(join(place.state, unit.name)) ? { programs: KUBERNETES_PROGRAMS } : null),
};
