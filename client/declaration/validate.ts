import { defaultKubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { controlPlanes, workerNodesOf } from '../../cluster/declaration/nodes.ts';
import { notADeclarationCode } from '../../cluster/declaration/parse/not-a-declaration.ts';
import { peekNameAndVersion } from '../../cluster/declaration/parse/parse.ts';
import type { DeclarationParseResult } from '../../cluster/declaration/parse/parse.ts';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { parseDeclarationOffline, readDeclaration } from './declaration-file.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { requireFile, type FileOptions } from '../cli/given-file.ts';
import type { OutputOptions } from '../cli/options.ts';
import { count, print } from '../terminal/output.ts';

/**
 * `cke-client validate FILE`: lists all problems of a declaration. Needs no server. Exits with 0 if the declaration is valid, else with 1.
 */
export async function validate(
  argument: string | undefined,
  { output, ...options }: OutputOptions & FileOptions,
): Promise<ExitCode> {
  const file = requireFile(argument, options);
  const source = await readDeclaration(file);
  const { setsVersion } = peekNameAndVersion(source);
  const parsing = parseDeclarationOffline(source);
  print({ data: parsing, format: output, asText: (data) => validationText(data, { file, setsVersion }) });
  return parsing.outcome === 'refused' ? exitCodes.failed : exitCodes.ok;
}

interface ValidatedFile {
  file: string;
  /** Whether the file sets `kubernetes_version`. */
  setsVersion: boolean;
}

const notADeclarationMessage = (file: string) =>
  `${file} is not the declaration of a cluster. To create one, run: cke-client new`;

/** The text output: warnings, problems, and what to do next. */
function validationText(parsing: DeclarationParseResult, { file, setsVersion }: ValidatedFile): string {
  const warnings = parsing.warnings.map((warning) => `warning: ${problemText(warning, file)}`);
  const verdict =
    parsing.outcome === 'refused' ? refusedLines(parsing, file) : acceptedLines(parsing, { file, setsVersion });
  return [...warnings, ...verdict].join('\n\n');
}

function refusedLines({ problems }: DeclarationParseResult & { outcome: 'refused' }, file: string): string[] {
  if (problems[0]?.code === notADeclarationCode) return [notADeclarationMessage(file)];
  const described = problems.map((problem) => problemText(problem, file));
  return [
    ...described,
    `${file}: refused, ${count(problems.length, 'problem')}. Correct it, then: cke-client validate ${shellWord(file)}`,
  ];
}

function acceptedLines(
  { declaration, warnings }: DeclarationParseResult & { outcome: 'accepted' },
  { file, setsVersion }: ValidatedFile,
): string[] {
  const { name, kubernetes_version } = declaration;
  const nodes = [
    count(controlPlanes(declaration).length, 'control plane'),
    count(workerNodesOf(declaration).length, 'worker'),
  ].join(', ');
  const newClusterNote =
    kubernetes_version === defaultKubernetesVersion
      ? ''
      : `; a new cluster needs the line kubernetes_version: ${kubernetes_version}`;
  const versionNote = setsVersion
    ? ''
    : ` (the file sets no version: an existing cluster keeps its version${newClusterNote})`;
  const warningsNote = warnings.length === 0 ? '' : ` ${count(warnings.length, 'warning')}.`;
  return [
    `${file}: valid: cluster ${name}, ${nodes}, Kubernetes ${kubernetes_version}${versionNote}.${warningsNote}\nNext: cke-client plan ${shellWord(file)}`,
  ];
}
