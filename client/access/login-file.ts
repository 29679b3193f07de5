import { parse, YAMLParseError } from 'yaml';
import { z } from 'zod';
import { newLoginText } from '../../activities/access/new-login-text.ts';
import { isDnsLabel } from '../../cluster/declaration/kubernetes-names.ts';
import { CkeError } from '../../cluster/errors.ts';

/**
 * A single file with everything that a user needs to connect to a manager (an installation of this program).
 * `cke-client login-file` writes the file, and `cke-client login` reads it.
 */
export interface LoginFile {
  /** Name of the manager, a DNS label. */
  context: string;
  /** File contents by path. Always includes `cke.yaml`, which refers to the other files. */
  files: Record<string, string>;
}

/** Placeholders for a person whose name and role are unknown. */
export const placeholderPerson = { name: 'YOUR-NAME', role: 'YOUR-ROLE' };

/** A path in `files`. No segment may begin with a dot, so that `login` writes nothing outside the directory for this manager. */
const filePathSchema = z.string().regex(/^[\w][\w.-]*(\/[\w][\w.-]*){0,2}$/u);
const schema = z
  .strictObject({ context: z.string().refine(isDnsLabel), files: z.record(filePathSchema, z.string()) })
  .refine(({ files }) => files['cke.yaml'] !== undefined);

/** @throws CkeError InvalidRequest if the text is not a login file */
export function readLoginFile(text: string, name: string): LoginFile {
  const parsed = schema.safeParse(tryParseYaml(text));
  if (parsed.success) return parsed.data;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${name}: this is not a login file`,
    fix: newLoginText(placeholderPerson),
    remedy: 'never',
  });
}

function tryParseYaml(text: string): unknown {
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof YAMLParseError) return undefined;
    throw error;
  }
}

/** Formats the login file as JSON, which is valid YAML. Each string is quoted and on one line, so CRLF line endings can't alter it. */
export function loginFileText(file: LoginFile, comment: string): string {
  return `# ${comment}\n${JSON.stringify(file, null, 2)}\n`;
}
