/** Third-party programs that tests install from conda-forge. */
import { join } from 'node:path';
import { condaForge, debian, ensureTool, type Tool } from '../../scripts/tools.mjs';

/** @returns the path of the program; null if it cannot be installed */
export async function programOf(name: string, version: string, source: Partial<Tool> = {}): Promise<string | null> {
  const tool: Tool = {
    name,
    version,
    title: name,
    program: name,
    variable: `CONFMAN_TOOL_${name.toUpperCase()}`,
    folders: () => [],
    ways: condaForge,
    advice: 'install micromamba',
    ...source,
  };
  const folder = await ensureTool(tool);
  return folder === null ? null : join(folder, tool.program);
}

export const helmProgram = async (): Promise<string | null> =>
  programOf('kubernetes-helm', '4.2.0', { title: 'Helm', program: 'helm', variable: 'CONFMAN_TOOL_HELM' });

/** The package of conda-forge lacks promtool. Debian has it in a package of its own, or in that of the server. */
export const promtoolProgram = async (): Promise<string | null> =>
  programOf('promtool', 'debian', { ways: () => [...debian('promtool'), ...debian('prometheus')], advice: 'install promtool' });

export const traefikProgram = async (): Promise<string | null> => programOf('traefik', '3.7.1');

export const prometheusProgram = async (): Promise<string | null> =>
  programOf('prometheus', '2.34.0', { ways: () => [...condaForge(), ...debian('prometheus')] });

export const goProgram = async (): Promise<string | null> =>
  programOf('go-nocgo', '1.26.3', { title: 'Go', program: 'go', probe: 'version', variable: 'CONFMAN_TOOL_GO' });
