import {
  describeChange,
  describeCipher,
  keyChangeStageText,
  writingCipher,
  type EncryptionRecord,
  type KeyChange,
} from '../../cluster/encryption/key-change.ts';
import type { Paint } from '../terminal/paint.ts';

/** The line of `status` about Secrets: how they are encrypted, or the progress of a key change. */
export function encryptionLine(record: EncryptionRecord, paint: Paint): string {
  const { change } = record;
  if (change === undefined) return `secrets    ${encryptionStateText(record)}`;
  return `secrets    ${paint.yellow(`${describeChange(record, change)}, ${stageLine(change)}`)}`;
}

export function encryptionStateText(record: EncryptionRecord): string {
  const cipher = writingCipher(record);
  return cipher === 'identity' ? 'in clear' : `encrypted with ${describeCipher(cipher)}`;
}

/** One line about the stage of a key change: `rewriting (3 of 4): every Secret is rewritten, 312 of 500`. */
export function stageLine({ stage, progress }: KeyChange): string {
  const progressText = progress === undefined ? '' : `, ${progress.done} of ${progress.of}`;
  return `${stage} (${Object.keys(keyChangeStageText).indexOf(stage) + 1} of 4): ${keyChangeStageText[stage]}${progressText}`;
}
