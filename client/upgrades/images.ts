import { createHash } from 'node:crypto';
import { declarationOf } from '../../activities/reconcile/declarations.ts';
import { canonicalJson } from '../../cluster/canonical.ts';
import { CkeError } from '../../cluster/errors.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { imagesProgress, type ImagesProgress, type PullImages } from '../../workflows/contracts.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { type ExitCode, exitCodes } from '../cli/exit-codes.ts';
import { followCampaign } from '../session/follow-campaign.ts';
import { type FileOptions, givenFile } from '../cli/given-file.ts';
import { withDigests } from './image-digests.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { count, print, yamlText } from '../terminal/output.ts';
import { type GivenDeclaration, validateDeclarationFile, readGivenDeclaration } from '../declaration/validated-file.ts';
import { inSession, type Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';

type ImagesOptions = ClusterOptions & OutputOptions & FileOptions & WaitOptions & { digests?: true };

/**
 * `cke-client images pull [FILE]`: pulls images on the nodes before an upgrade needs them. Exits with code 1 if a node still lacks an
 * image. With `--digests`, prints the images with their digests instead.
 */
export async function pullOrPrintImages(file: string | undefined, options: ImagesOptions): Promise<ExitCode> {
  const path = givenFile(file, options);
  const given = path === undefined ? undefined : await readGivenDeclaration(path);
  const run = options.digests ? printDigests : pullImages;
  return inSession(options, (session) => run(session, given, options));
}

/** Prints the images with their digests. Even without `--output`, the format is YAML, for pasting into a declaration. */
async function printDigests(
  session: Session,
  given: GivenDeclaration | undefined,
  options: ImagesOptions,
): Promise<ExitCode> {
  const { images } = given
    ? (await validateDeclarationFile(session, given)).declaration
    : await acceptedDeclaration(session, await chosenCluster(session, options));
  print({ data: { images: await withDigests(images) }, format: options.output, asText: yamlText });
  return exitCodes.ok;
}

async function pullImages(
  session: Session,
  given: GivenDeclaration | undefined,
  options: ImagesOptions,
): Promise<ExitCode> {
  const input = await pullInput(session, given, options);
  const client = await session.temporal();
  await requireWorker(client);
  const handle = await startCampaign(client, 'pullImages', input, hashOfImageList(input));
  const { cluster } = input;
  const seen = await followCampaign(handle, {
    cluster,
    query: imagesProgress,
    lines: ({ done, of }, state) => (state === 'running' ? [`images: ${done} of ${count(of, 'node')}`] : []),
    isEnough: () => !options.wait,
    detachedText:
      'The nodes continue pulling; repeat the command to see the progress (if the pull has ended, this starts a new one)',
  });
  if (seen.state === 'left') return seen.exitCode;
  const hasEnded = seen.state === 'ended';
  const asText = hasEnded ? resultText : () => pullStartedText(cluster, given?.file);
  print({ data: { cluster, ...seen.progress }, format: options.output, asText });
  return hasEnded && seen.progress.failed.length > 0 ? exitCodes.failed : exitCodes.ok;
}

function pullStartedText(cluster: string, file: string | undefined): string {
  const command = `cke-client images pull ${file === undefined ? '' : `${shellWord(file)} `}--cluster ${cluster}`;
  return `${cluster}: images are being pulled.\nNext: ${command} shows the progress`;
}

/** Hashes the images for the workflow id, so that repeating the command with the same images finds the running workflow. */
function hashOfImageList({ images }: PullImages): string {
  return createHash('sha256').update(canonicalJson(images)).digest('hex').slice(0, 8);
}

/**
 * Builds the workflow's input. The images come from the file, if one is given. The nodes always come from the accepted declaration,
 * because the Temporal worker uses that declaration to connect to them.
 */
async function pullInput(
  session: Session,
  given: GivenDeclaration | undefined,
  options: ImagesOptions,
): Promise<PullImages> {
  const proposed = given && (await validateDeclarationFile(session, given)).declaration;
  const cluster = proposed?.name ?? (await chosenCluster(session, options));
  const latest = await session.store().declarations.get(cluster, 'latest');
  if (latest === undefined) throw unknownCluster(cluster);
  const accepted = declarationOf(cluster, latest);
  const { images } = proposed ?? accepted;
  return { cluster, revision: latest.revision, nodes: accepted.nodes.map(({ name }) => name), images };
}

function unknownCluster(cluster: string): CkeError {
  return new CkeError({
    code: 'DeclarationMissing',
    message: `${cluster} has no declaration yet`,
    fix: 'cke-client apply cluster.yaml (this also pulls the images on new nodes)',
    remedy: 'never',
  });
}

/** Formats a summary line, followed by one line for each node that lacks an image. */
export function resultText({ cluster, of, pulled, failed }: ImagesProgress & { cluster: string }): string {
  const complete = of - failed.length;
  const failures = failed.map(({ node, because }) => `${node}: ${because}`);
  return [
    `${cluster}: ${complete} of ${count(of, 'node')} ${complete === 1 ? 'has' : 'have'} every image; ${count(pulled, 'image')} pulled`,
    ...failures,
  ].join('\n');
}
